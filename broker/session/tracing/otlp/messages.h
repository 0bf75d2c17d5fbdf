// These functions write the request of OTLP's trace service, and read its response. Pure.
#pragma once

#include <span>
#include <string>

#include "base/result.h"
#include "broker/session/tracing/spans.h"

namespace godwit::otlp {

// A collector tells the senders of spans apart by these texts.
struct Service {
  std::string name;
  std::string version;
  std::string instance;
};

// `origin` is the time since 1970 at which the broker's clock showed 0.
[[nodiscard]] std::string write_request(const Service& service,
                                        std::span<const session::Span> spans, Duration origin);

struct Rejection {
  std::size_t spans = 0;
  std::string why;
};
// Returns which of `sent` spans the collector has not taken.
[[nodiscard]] Rejection read_response(const std::string& bytes, std::size_t sent);

}  // namespace godwit::otlp
