// These are the texts of a stream of server-sent events. JSON escapes line ends, so no topic or
// payload can begin an event of its own.
#pragma once

#include "broker/client/messages/message_json.h"
#include "broker/gateway/http/problem.h"

namespace godwit::door {

inline constexpr std::string_view kStreamBegins = "retry: 2000\n\n";
inline constexpr std::string_view kHeartbeatEvent = ":\n\n";

[[nodiscard]] inline std::string message_event(std::uint64_t id, const mqtt::Publish& message) {
  return "id: " + std::to_string(id) + "\nevent: message\ndata: " + client::message_json(message) +
         "\n\n";
}

[[nodiscard]] inline std::string last_event(const Problem& problem) {
  return "event: end\ndata: " + json_of(problem) + "\n\n";
}

}  // namespace godwit::door
