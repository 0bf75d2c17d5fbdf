// A CONNECT that waits for authentication and for the lookup of its client id's owner. It owns all
// its data, because the packet's bytes are gone by then and it may move to another thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "broker/access/authentication/authentication.h"
#include "broker/front/common/queue_rules.h"
#include "broker/front/state/peer.h"
#include "broker/mqtt/message.h"
#include "broker/mqtt/types/types.h"
#include "broker/session/session_key.h"

namespace godwit::front {

// A Will Message that waits to be published.
struct ArmedWill {
  // This is the only reference to the message, so that the will may move between threads.
  mqtt::MessageRef message;
  std::uint32_t delay_seconds = 0;
};

struct PendingConnect {
  session::SessionKey key;      // Has only the client id until the client is authenticated.
  PeerIdentity peer;            // The connection's peer, during a move to another front.
  access::Principal principal;  // Set once authenticated.
  access::LoginEnd login_end;
  // Once the tenant is chosen, the client id and the will are mounted, if there is a mount.
  bool has_chosen_tenant = false;
  std::string mount;
  mqtt::ProtocolVersion version{};
  bool is_bridge = false;
  bool asks_public_name = false;
  bool clean_start = false;
  bool has_user_name = false;  // The CONNECT has one, proven or not.
  bool client_id_assigned = false;
  bool request_response_information = false;
  bool request_problem_information = true;
  std::uint16_t keep_alive_seconds = 0;            // Granted value; 0 means none.
  bool keep_alive_is_ours = false;                 // The granted value is not the requested one.
  std::uint16_t receive_maximum = 65'535;          // The client's limit.
  std::uint32_t maximum_packet_size = UINT32_MAX;  // The client's limit.
  std::uint16_t topic_alias_maximum = 0;           // The client's limit.
  std::uint32_t session_expiry_asked_seconds = 0;
  std::uint32_t session_expiry_seconds = 0;  // Granted value.
  std::optional<ArmedWill> will;
  std::optional<QueueLimits> own_queue;  // It replaces the queue rules.
  bool takes_nothing = false;            // All messages stay in the queue.
  bool queues_retained = false;          // The queue takes the messages of QoS 0 that have RETAIN.
  // A connector is told these filters of its resumed session, and a gateway whether there are any.
  std::vector<std::string> stored_filters;
  // The method of enhanced authentication (section 4.12); empty if the CONNECT named none.
  std::string authentication_method;
  Bytes authentication_data;  // Data to send in the CONNACK.
};

}  // namespace godwit::front
