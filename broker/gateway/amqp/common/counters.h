// Defines what AMQP connections count, and every reason for which they refuse something.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace godwit::amqp {

enum class Count : std::uint8_t {
  kLinks,  // This is a gauge; the others only grow.
  kReceived,
  kSent,
  kReleased,
  kRejected,
  kExpired,
};
inline constexpr std::size_t kCounts = static_cast<std::size_t>(Count::kExpired) + 1;

enum class Reason : std::uint8_t {
  kBadFrame,
  kBadEncoding,
  kProtocolError,
  kLoginFailed,
  kLoginTimeout,
  kIdleTimeout,
  kTooManySessions,
  kTooManyLinks,
  kNoCredit,
  kTooLarge,
  kBadAddress,
  kBadMessage,
  kNotSupported,
  kNotAuthorized,
  kQuotaExceeded,
  kStolen,
  kUnavailable,
  kEndedByBroker,
  kTooManyQueues,
  kNotFound,
};

struct ReasonRow {
  std::string_view label;  // The metric has this label.
  const char* condition;   // The client gets this error condition.
};

// The rows are in the order of Reason.
inline constexpr std::array kReasons = {
    ReasonRow{"bad_frame", "amqp:connection:framing-error"},
    ReasonRow{"bad_encoding", "amqp:decode-error"},
    ReasonRow{"protocol_error", "amqp:not-allowed"},
    ReasonRow{"login_failed", "amqp:unauthorized-access"},
    ReasonRow{"login_timeout", "amqp:resource-limit-exceeded"},
    ReasonRow{"idle_timeout", "amqp:resource-limit-exceeded"},
    ReasonRow{"too_many_sessions", "amqp:resource-limit-exceeded"},
    ReasonRow{"too_many_links", "amqp:resource-limit-exceeded"},
    ReasonRow{"no_credit", "amqp:link:transfer-limit-exceeded"},
    ReasonRow{"too_large", "amqp:link:message-size-exceeded"},
    ReasonRow{"bad_address", "amqp:invalid-field"},
    ReasonRow{"bad_message", "amqp:invalid-field"},
    ReasonRow{"not_supported", "amqp:not-implemented"},
    ReasonRow{"not_authorized", "amqp:unauthorized-access"},
    ReasonRow{"quota_exceeded", "amqp:resource-limit-exceeded"},
    ReasonRow{"stolen", "amqp:link:stolen"},
    ReasonRow{"unavailable", "amqp:internal-error"},
    ReasonRow{"ended_by_broker", "amqp:connection:forced"},
    ReasonRow{"too_many_queues", "amqp:resource-limit-exceeded"},
    ReasonRow{"not_found", "amqp:not-found"},
};
static_assert(kReasons.size() == static_cast<std::size_t>(Reason::kNotFound) + 1);

// All connections of a process add to one Counters. The host may read and zero it between calls.
struct Counters {
  std::array<std::int64_t, kCounts> counts = {};
  std::array<std::int64_t, kReasons.size()> refusals = {};

  std::int64_t& operator[](Count count) { return counts[static_cast<std::size_t>(count)]; }
  std::int64_t& operator[](Reason reason) { return refusals[static_cast<std::size_t>(reason)]; }
};

}  // namespace godwit::amqp
