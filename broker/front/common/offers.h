// Offers lists the optional parts of MQTT that this server supports and announces to 5.0 clients in
// CONNACK (sections 3.2.2.3 and 4.11). The values are the same for all clients.
#pragma once

#include <string>

#include "broker/mqtt/types/types.h"

namespace godwit::front {

struct Offers {
  // If false, CONNACK says so, and shared subscriptions are refused (E-035).
  bool shared_subscriptions = true;
  // If true, "$queue/…" subscribes to a shared group (mqtt/text/queue_prefix.h). It is not
  // announced.
  bool queue_prefix = false;
  // If false, CONNACK says so, RETAIN is refused (0x9A), and nothing is retained (E-043).
  bool retained_messages = true;
  // A PUBLISH or will with a higher QoS is refused (0x9B). Subscriptions get at most this QoS.
  mqtt::Qos maximum_qos = mqtt::Qos::kExactlyOnce;
  // The Response Information for clients that request it; %c is the client id. Empty means none.
  std::string response_information;
  // If this is not empty, every CONNECT is refused and the client is referred to this server.
  std::string server_reference;
  bool server_has_moved = false;  // True: permanently (0x9D). False: temporarily (0x9C).
};

}  // namespace godwit::front
