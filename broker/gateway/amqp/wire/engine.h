// The Engine owns Proton's connection driver, and the bytes that it has made for the client.
#pragma once

#include <proton/connection_driver.h>

#include <cstddef>
#include <cstdint>

#include "base/bytes.h"
#include "base/time.h"
#include "broker/gateway/amqp/common/refusal.h"

namespace godwit::amqp {

// Empties a buffer, and frees it if a burst has made it large.
inline void recycle(Bytes& buffer) {
  constexpr std::size_t kKeptBytes = 2'048;
  buffer.clear();
  if (buffer.capacity() > kKeptBytes) {
    Bytes().swap(buffer);
  }
}

void set_condition(pn_condition_t* condition, const Refusal& refusal);

class Engine {
 public:
  Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;
  ~Engine() { pn_connection_driver_destroy(&driver_); }

  [[nodiscard]] pn_connection_t* connection() const { return driver_.connection; }
  [[nodiscard]] pn_transport_t* transport() const { return driver_.transport; }

  void feed(ByteView frame);
  [[nodiscard]] pn_event_t* next_event() { return pn_connection_driver_next_event(&driver_); }
  // Answers the client's `open`. The timeout is only announced; the caller watches it.
  void open(std::uint32_t idle_timeout_seconds);
  // Writes `open` and `close`. Proton would wait for the client's `open`.
  void close_unopened(const Refusal& refusal, bool needs_header);
  // Sends an empty frame if the client needs one, and returns when to call again.
  Instant keep_alive(Instant now);

  // Lets Proton write all that it can into the output.
  void flush();
  [[nodiscard]] ByteView output() const { return ByteView(output_).subspan(output_begin_); }
  void sent(std::size_t count);

 private:
  pn_connection_driver_t driver_ = {};
  Bytes output_;
  std::size_t output_begin_ = 0;
};

}  // namespace godwit::amqp
