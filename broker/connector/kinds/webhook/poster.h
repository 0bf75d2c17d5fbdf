// A Poster keeps one connection of libcurl to the target, and serves the port while it waits.
// No fault quotes the URL's path or query, or the answer. Thread: the connector's.
#pragma once

#include <cstddef>

#include "broker/connector/kinds/webhook/request.h"
#include "broker/connector/port.h"
#include "broker/outbound/transfer/transfer.h"
#include "broker/outbound/url.h"

namespace godwit::webhook {

// The connection is closed after so many bytes of an answer's head and body.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{64} << 10U;

struct Answer {
  long status = 0;
  bool is_too_long = false;
  std::uint32_t retry_after_seconds = 0;
};

class Poster {
 public:
  // The port outlives the poster.
  Poster(const outbound::Url& url, outbound::Tls tls, std::uint32_t timeout_seconds,
         connector::Port& port);

  // Connects and checks the certificate, but sends no request.
  [[nodiscard]] Result<void, outbound::Fault> probe();
  [[nodiscard]] Result<Answer, outbound::Fault> post(const Request& request);
  // The last fault came after the request had gone out, so that may have caused it.
  [[nodiscard]] bool has_sent_request() const { return transfer_.has_sent_request(); }
  // The port has ended the attempt, and the last fault means nothing else.
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  // Returns a CURLcode.
  [[nodiscard]] int run();
  [[nodiscard]] bool wait();

  outbound::Tls tls_;
  connector::Port& port_;
  transfer::Transfer transfer_;
  transfer::Multi multi_;
  bool is_stopped_ = false;
};

}  // namespace godwit::webhook
