// Reads and writes the frames of AMQP 0-9-1 with the codec of librabbitmq. The code is pure.
#pragma once

#if __has_include(<rabbitmq-c/amqp.h>)
#include <rabbitmq-c/amqp.h>
#else
#include <amqp.h>
#endif

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::rabbitmq {

inline constexpr std::size_t kFrameOverheadBytes = 8;
inline constexpr std::uint32_t kFrameBytesMax = 128U << 10U;
// RabbitMQ passes on a header of any size, whatever size of frames was agreed.
inline constexpr std::size_t kReadFrameBytesMax = std::size_t{1} << 20U;
inline constexpr std::size_t kShortTextBytesMax = 255;

// The library does not write through the pointer.
[[nodiscard]] inline amqp_bytes_t bytes_of(std::string_view text) {
  return {text.size(), const_cast<char*>(text.empty() ? "" : text.data())};
}
[[nodiscard]] inline std::string_view text_of(amqp_bytes_t bytes) {
  return {static_cast<const char*>(bytes.bytes), bytes.len};
}
[[nodiscard]] amqp_table_entry_t text_entry(std::string_view name, std::string_view value);

struct Frame {
  std::uint8_t type = 0;
  ByteView payload;
};

// Returns the first frame, or nothing while it is incomplete.
[[nodiscard]] Result<std::optional<Frame>> first_frame(ByteView input);

template <class Fields>
[[nodiscard]] const Fields& fields_of(const amqp_method_t& method) {
  return *static_cast<const Fields*>(method.decoded);
}

class MethodReader {
 public:
  MethodReader();
  ~MethodReader();
  MethodReader(const MethodReader&) = delete;
  MethodReader& operator=(const MethodReader&) = delete;

  // Only the methods whose fields we use get them. They point into `payload`, until the next call.
  [[nodiscard]] std::optional<amqp_method_t> read(ByteView payload);

 private:
  amqp_pool_t pool_{};
};

// Appends frames to `output`, which outlives it. Short texts must fit kShortTextBytesMax.
class FrameWriter {
 public:
  explicit FrameWriter(Bytes& output) : output_(output), scratch_(kFrameBytesMax) {}

  // Returns the size that holds from now on.
  std::uint32_t agree_frame_bytes(std::uint32_t offered);
  template <class Fields>
  void method(amqp_method_number_t id, Fields fields) {
    put_method(id, &fields);
  }
  // Returns false, and writes nothing, if the properties do not fit into one frame.
  [[nodiscard]] bool publish(amqp_basic_publish_t fields, amqp_basic_properties_t properties,
                             ByteView body);
  void heartbeat();

 private:
  void put_method(amqp_method_number_t id, void* fields);
  void begin_frame(std::uint8_t type, std::uint16_t channel, std::size_t size);
  void end_frame(ByteView rest);

  Bytes& output_;
  Bytes scratch_;
  std::size_t payload_bytes_max_ = kFrameBytesMax - kFrameOverheadBytes;
};

}  // namespace godwit::rabbitmq
