// Gives each request that the server has admitted to the local client that serves it.
#pragma once

#include <memory>

#include "broker/gateway/coap/device/device.h"

namespace godwit::coap {

[[nodiscard]] Resource resource_of(const Context& context, const Request& request);

void route(const std::shared_ptr<Context>& context, Ticket ticket, Request& request, Type type);

}  // namespace godwit::coap
