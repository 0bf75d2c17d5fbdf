// Makes the settings of the gateways from the configuration.
#pragma once

#include <string_view>
#include <vector>

#include "base/ids.h"
#include "broker/config/config.h"
#include "broker/gateway/gateways.h"

namespace godwit::node {

[[nodiscard]] gateway::GatewaySettings gateway_settings(const config::Config& config);

// Returns the beginnings of client ids that the node's listeners reserve.
[[nodiscard]] std::vector<std::string_view> gateway_prefixes(const config::ListenersConfig& config);

// One I/O thread serves all CoAP devices, and one all AMQP connections.
[[nodiscard]] ThreadIndex coap_thread(const config::Config& config);
[[nodiscard]] ThreadIndex amqp_thread(const config::Config& config);

}  // namespace godwit::node
