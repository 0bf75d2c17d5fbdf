// The state that MQTT calls a session (section 4.1), as a front holds it while the client is
// connected.
//
// The expiry interval alone decides the kind of a session. A *clean* session (interval 0) ends with
// its connection. A *persistent* session lives in a shard, which has its window and its queue; this
// struct then holds copies of the subscriptions.
//
// The session table of one front owns the session and uses it on its I/O thread. It is pure.
#pragma once

#include <cstdint>

#include "broker/access/principal.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/session/message_queue.h"
#include "broker/session/packet_id_set.h"
#include "broker/session/send_window.h"
#include "broker/session/session_key.h"
#include "broker/session/shares.h"
#include "broker/session/subscription_list.h"

namespace godwit::session {

// A session with this expiry interval never expires (E-002).
inline constexpr std::uint32_t kNeverExpires = UINT32_MAX;

struct Session {
  SessionKey key;
  // The principal that opened the session; no other principal may resume it (P-17).
  access::Principal principal;
  std::uint32_t expiry_interval_seconds = 0;
  bool by_certificate = false;  // A client certificate has proven the user name on a connection.
  bool is_connector = false;
  bool has_no_tenant = true;
  // The epoch that the client id's home has given to this ownership of the session (P-12).
  std::uint64_t epoch = 0;

  SubscriptionList subscriptions;  // All subscriptions except the shared ones.
  Shares shares;
  SendWindow window;
  MessageQueue queue;
  PacketIdSet received_qos2;

  [[nodiscard]] bool is_persistent() const { return expiry_interval_seconds != 0; }
  [[nodiscard]] access::Subject subject() const {
    return {principal, key.client_id, is_connector, has_no_tenant};
  }
};

}  // namespace godwit::session
