// "$queue/jobs" is EMQX's spelling of a shared subscription without a share name. To MQTT it is an
// ordinary filter. A front may translate it when a client subscribes. Everything behind the front
// sees only the standard spelling, so no option changes the meaning of a stored filter.
#pragma once

#include <string>
#include <string_view>

namespace godwit::mqtt {

inline constexpr std::string_view kQueuePrefix = "$queue/";

// Returns "$share/$queue/jobs" for "$queue/jobs". The caller has to check the result as a filter.
[[nodiscard]] inline std::string queue_as_share(std::string_view filter) {
  return std::string("$share/").append(filter);
}

}  // namespace godwit::mqtt
