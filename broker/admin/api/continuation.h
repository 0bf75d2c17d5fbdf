// A load balancer sends each request to another node, but only the node that has begun a list or a
// backup can continue it. These functions pass the request there. They also pass what an edge node
// cannot answer to a storage node. They block.
#pragma once

#include "broker/admin/api/call.h"

namespace godwit::admin {

// Runs the handler of a route, here or at the node that its problem names.
[[nodiscard]] Outcome<Response> respond_anywhere(Call& call, const Route& route,
                                                 const Request& request);
// Runs the request of another node, and never passes it on.
[[nodiscard]] ContinueReply continue_here(Agent& agent, const ContinueQuestion& question);
// Runs the request of an edge node. It may wait for other nodes, so no thread of the Agent calls
// it.
[[nodiscard]] ContinueReply respond_for_edge(Agent& agent, const ContinueQuestion& question);
[[nodiscard]] ContinueReply reply_of(const Outcome<Response>& outcome);

}  // namespace godwit::admin
