// A Span tells a tracing system how long a message spent at one end of the broker. The user
// property `traceparent` (W3C Trace Context) ties it to the trace of the publisher; the broker only
// reads it.
//
// These are pure values, and a port.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/telemetry/stages.h"
#include "base/time.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::session {

struct TraceParent {
  std::array<std::byte, 16> trace{};
  std::array<std::byte, 8> span{};  // It is all zero if the broker has begun the trace.
  bool is_sampled = false;
};

// Returns nothing for a text that the standard tells a receiver to ignore.
[[nodiscard]] std::optional<TraceParent> parse_traceparent(std::string_view text);
// Reads the first user property `traceparent`.
[[nodiscard]] std::optional<TraceParent> traceparent_of(const mqtt::Publish& publish);
// Joins the user properties `tracestate`. Returns an empty text if that is no printable ASCII, or
// is longer than the 512 bytes that the standard asks to pass on.
[[nodiscard]] std::string tracestate_of(const mqtt::Publish& publish);

// A span has no payload.
struct Span {
  enum class Kind : std::uint8_t { kPublish, kDeliver };
  Kind kind = Kind::kPublish;
  TraceParent parent;
  std::string trace_state = {};
  std::array<std::byte, 8> id{};
  Instant begin;
  Instant end;
  std::vector<std::pair<Stage, Instant>> stages = {};
  std::string client_id;
  std::string topic;
  std::uint8_t qos = 0;
  std::uint64_t payload_bytes = 0;
  bool is_unacknowledged = false;  // The connection has ended before the acknowledgement.
};

// Any thread may call a sink.
class SpanSink {
 public:
  virtual ~SpanSink() = default;
  // Returns false, and counts the span as dropped, if the sink is at its limit.
  [[nodiscard]] virtual bool admit() = 0;
  virtual void add(Span span) = 0;
};

}  // namespace godwit::session
