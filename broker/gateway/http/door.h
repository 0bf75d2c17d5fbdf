// The HTTP door is the gateway that lets scripts and web pages publish and receive (docs/http.md).
#pragma once

#include <string>
#include <vector>

#include "broker/gateway/gateways.h"

namespace godwit::door {

struct DoorSettings {
  std::vector<std::vector<std::string>> origins;  // Each listener serves these foreign web pages.
  bool is_development = false;
  bool has_authenticators = false;
};

// All doors of the result and of its copies share the limits of one node.
[[nodiscard]] gateway::GatewaySettings::Make door_with(DoorSettings settings);

}  // namespace godwit::door
