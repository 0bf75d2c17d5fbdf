// Dispatches client packets by type, mail from other fronts by kind, and timers by connection
// state. This header is private to the room.
#pragma once

#include "broker/front/common/weighing.h"
#include "broker/front/parts.h"

namespace godwit::front {

// Returns the size of the largest packet that the client may send in its present state.
[[nodiscard]] std::uint32_t packet_size_max(const Connection& connection,
                                            const FrontSettings& settings);

// Handles a complete packet. The connection is open, awaits CONNECT, or is in an AUTH exchange.
void dispatch(Front::Parts& parts, Connection& connection, const mqtt::Frame& frame, Instant now);
// Handles bytes that are not the start of a valid packet, or that start too large a packet.
void refuse_frame(Front::Parts& parts, Connection& connection, mqtt::PacketType type,
                  const mqtt::DecodeError& error);
// Handles the result of an Authenticate effect.
void take_authentication(Front::Parts& parts, Connection& connection,
                         access::AuthenticationResult&& result, Instant now);
void take_control(Front::Parts& parts, const ControlMail& mail, Instant now);
// Handles the timer of a connection: enforces its connect, session or keep alive deadline.
void connection_due(Front::Parts& parts, Connection& connection, Instant now);

// Adds or removes a route to `destination`. `Change` is RouteChange or records::RouteTold.
template <class Change>
void change_route(Front::Parts& parts, const Change& change, routing::Destination destination) {
  const auto filter = mqtt::TopicFilter::from_checked(change.filter);
  const Weighing weighing(parts.routes, parts.probe);
  if (change.add) {
    parts.routes.add(change.tenant, filter, destination);
  } else {
    parts.routes.remove(change.tenant, filter, destination);
  }
}

// Handles a message from a shard to this front.
void take_answer(Front::Parts& parts, const records::Answer& answer, Instant now);
// Confirms the first message of Parts::for_node to its shard, now that all local subscribers have
// it. Then delivers the messages that wait behind it.
void handed_out(Front::Parts& parts, Instant now);

}  // namespace godwit::front
