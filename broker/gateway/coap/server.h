// The CoAP server is the gateway that lets small devices publish, read and observe (docs/coap.md).
#pragma once

#include "broker/gateway/coap/common/settings.h"
#include "broker/gateway/gateways.h"

namespace godwit::coap {

// The result makes a gateway::DatagramGateway.
[[nodiscard]] gateway::GatewaySettings::Make server_with(Settings settings);

}  // namespace godwit::coap
