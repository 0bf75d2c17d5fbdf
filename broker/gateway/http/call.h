// A Call is what a request asks for. All its parts are valid MQTT, because requests share a
// client, and a malformed packet would end that for all of them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "broker/gateway/http/problem.h"
#include "broker/http/message.h"
#include "broker/mqtt/text/history.h"
#include "broker/mqtt/types/limits.h"
#include "broker/mqtt/types/types.h"

namespace godwit::door {

struct Call {
  // The enumerators are in the order of kRoutes.
  enum Kind : std::uint8_t {
    kPublish,
    kSet,
    kRead,
    kForget,
    kListen,
    kHistory,
    kFetch,
    kDeleteQueue,
    kDescribe,
    kPage
  };
  Kind kind = kPage;
  std::string name;  // This is the topic, or the name of the queue.
  std::vector<std::string> filters;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  Bytes properties;
  std::optional<std::uint32_t> message_expiry_seconds;
  std::uint32_t messages_max = 100;
  std::uint32_t wait_seconds = 0;
  std::uint32_t session_expiry_seconds = 7 * 24 * 3'600;
  std::string ack;
  // With a history, `filters` has the one subscription that reads it.
  std::string history;
  std::optional<mqtt::HistoryTime> until;
  // A publish whose key is honoured logs in twice (clients/choice.h), so its credentials are kept.
  std::string idempotency_key;
  mqtt::Qos asked_qos = mqtt::Qos::kAtLeastOnce;  // With a key, `qos` is raised to 2.
  std::string authorization;

  [[nodiscard]] bool publishes() const {
    return kind == kPublish || kind == kSet || kind == kForget;
  }
};

// A test compares this table with openapi.yaml.
struct Route {
  std::string_view name;
  std::string_view method;
  std::string_view path;
  std::string_view parameters = {};  // Blanks separate the names.
};
inline constexpr auto kRoutes = std::to_array<Route>({
    {"publish", "POST", "/v1/topics/{topic}",
     "qos retain messageExpiry responseTopic correlationData userProperty"},
    {"set", "PUT", "/v1/topics/{topic}",
     "qos messageExpiry responseTopic correlationData userProperty"},
    {"read", "GET", "/v1/topics/{topic}"},
    {"forget", "DELETE", "/v1/topics/{topic}"},
    {"listen", "GET", "/v1/events", "filter qos history start"},
    {"history", "GET", "/v1/history/{name}", "filter start until max"},
    {"fetch", "POST", "/v1/queues/{name}", "filter max wait ack sessionExpiry"},
    {"delete_queue", "DELETE", "/v1/queues/{name}"},
    {"describe", "GET", "/v1/openapi.yaml"},
    {"page", "GET", "/"},
});
static_assert(kRoutes.size() == Call::kPage + 1);

// HEAD counts as GET.
[[nodiscard]] Result<Call, Problem> parse_call(const http::Request& request,
                                               const mqtt::CodecLimits& limits);
// Returns a list such as "POST, DELETE", which is empty if no route has this target.
[[nodiscard]] std::string methods_for(std::string_view target);

}  // namespace godwit::door
