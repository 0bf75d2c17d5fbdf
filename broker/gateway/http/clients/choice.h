// Publishes share a client, and so do the requests to one queue. Any other request has its own.
#pragma once

#include <string_view>

#include "broker/gateway/http/connection.h"

namespace godwit::door {

[[nodiscard]] Result<Responder*, Problem> client_for(Connection& connection,
                                                     std::string_view authorization,
                                                     Context& context);

}  // namespace godwit::door
