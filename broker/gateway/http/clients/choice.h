// Publishes share a client, and so do the requests to one queue. Any other request has its own.
//
// A publish with an Idempotency-Key gets a persistent session that is named after key and message.
// It is sent at QoS 2 under the first packet id, which is never released. So the shard of that
// session publishes it once, whichever nodes its repeats reach.
//
// Requests that share a client or a session have the same home, the thread that must serve them.
#pragma once

#include <string_view>

#include "broker/gateway/http/connection.h"

namespace godwit::door {

// Puts the request's Idempotency-Key into its call, if it can be honoured. Returns for how many
// seconds it will be remembered, or 0.
[[nodiscard]] std::uint32_t take_key(Connection& connection, const http::Request& request,
                                     const front::FrontSettings& settings);

// Returns the present thread for a request that any thread can serve.
[[nodiscard]] ThreadIndex home_of(Connection& connection, std::string_view authorization,
                                  const Context& context, bool has_authenticators);

[[nodiscard]] Result<Responder*, Problem> client_for(Connection& connection,
                                                     std::string_view authorization,
                                                     Context& context);

}  // namespace godwit::door
