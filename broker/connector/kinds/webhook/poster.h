// A Poster keeps one connection of libcurl to the target, and serves the port while it waits.
// No fault quotes the URL's path or query, or the answer. Thread: the connector's.
#pragma once

#include <cstddef>

#include "broker/connector/kinds/transfer/transfer.h"
#include "broker/connector/kinds/webhook/request.h"
#include "broker/connector/port.h"
#include "broker/connector/url.h"

namespace godwit::webhook {

// The connection is closed after so many bytes of an answer's head and body.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{64} << 10U;

struct Answer {
  long status = 0;
  bool is_too_long = false;
};

class Poster {
 public:
  // The definition and the port outlive the poster.
  Poster(const connector::Definition& definition, const connector::Url& url, connector::Port& port);

  // Connects and checks the certificate, but sends no request.
  [[nodiscard]] Result<void, connector::Fault> probe();
  [[nodiscard]] Result<Answer, connector::Fault> post(const Request& request);
  // The port has ended the attempt, and the last fault means nothing else.
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  // Returns a CURLcode.
  [[nodiscard]] int run();
  [[nodiscard]] bool wait();

  const connector::Definition& definition_;
  connector::Port& port_;
  transfer::Transfer transfer_;
  transfer::Multi multi_;
  bool is_stopped_ = false;
};

}  // namespace godwit::webhook
