// Copies what the connect flow needs out of a decoded CONNECT. Nothing here accepts or refuses it.
#pragma once

#include <memory>

#include "broker/access/authentication/authentication.h"
#include "broker/front/state/pending_connect.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/mqtt/frame.h"
#include "broker/session/limits.h"

namespace godwit::front {

// Returns the protocol version in which to refuse a CONNECT that could not be decoded, so that the
// client understands the reply: level 5 and above get a 5.0 CONNACK (MQTT-3.1.2-2).
[[nodiscard]] mqtt::ProtocolVersion version_of_refusal(const mqtt::Frame& frame);

// Returns a copy of the packet's data that outlives the packet. An empty client id stays empty.
[[nodiscard]] std::unique_ptr<PendingConnect> take_connect(const mqtt::Connect& packet,
                                                           const session::SessionLimits& limits,
                                                           Instant now);
// Returns the authentication request: the credentials, or the first step of the method that the
// packet names. Stores that method in `pending`, and takes the client id from `pending`.
[[nodiscard]] access::AuthenticationQuestion take_question(const mqtt::Connect& packet,
                                                           PendingConnect& pending);
// Returns a copy of the Authentication Data property; empty if it is absent.
[[nodiscard]] Bytes take_authentication_data(mqtt::PropertiesView properties);

// E-089: returns true for the broker's own topics, to which no client may publish.
[[nodiscard]] bool is_broker_topic(mqtt::TopicName topic);

}  // namespace godwit::front
