// Makes the packets of one connection take effect in order. A session in a shard receives
// subscriptions and publishes by different paths. So a QoS 1 or 2 publish waits for the replies to
// earlier SUBSCRIBE and UNSUBSCRIBE packets, and those packets wait until earlier publishes are
// committed. They also wait for a change of way (P-26), and so does a QoS 0 publish if that ends
// No Local. Meanwhile the front reads nothing more from that client.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/delivery/wire.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/state/connection.h"
#include "broker/front/state/session_table.h"
#include "broker/mqtt/frame.h"

namespace godwit::front {

class SubscribeOrder {
 public:
  SubscribeOrder(ConnectionTable& connections, PendingAcks& pending_acks, Wire& wire)
      : connections_(&connections), pending_acks_(&pending_acks), wire_(&wire) {}

  // Returns true if this packet has to wait; it is read again after a ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame) {
    const bool is_publish = frame.type == mqtt::PacketType::kPublish;
    if (!is_publish && frame.type != mqtt::PacketType::kSubscribe &&
        frame.type != mqtt::PacketType::kUnsubscribe) {
      return false;
    }
    const SessionSlot* slot = connection.slot();
    return slot != nullptr && slot->is_durable() &&
           !(is_publish && slot->in_shard->open_subscribes == 0) &&
           must_wait(connection, *slot->in_shard, frame);
  }
  // Records that the session's shard has a request that later publishes must wait for.
  static void asked(InShard& session) { ++session.open_subscribes; }
  // Records that the client gets the reply to that request.
  void answered(Connection& connection);
  // Records that a PUBREC or PUBCOMP was sent to the client.
  void received(Connection& connection) { resume(connection); }

 private:
  [[nodiscard]] bool must_wait(Connection& connection, InShard& session, const mqtt::Frame& frame);
  void resume_after_acks(ConnectionId id);
  // Resumes a held connection, so that its next packet is checked again.
  void resume(Connection& connection);

  ConnectionTable* connections_;
  PendingAcks* pending_acks_;
  Wire* wire_;
};

}  // namespace godwit::front
