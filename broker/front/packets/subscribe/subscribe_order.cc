#include "broker/front/packets/subscribe/subscribe_order.h"

#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/packets/route_wait.h"

namespace godwit::front {

bool SubscribeOrder::must_wait(Connection& connection, InShard& session, const mqtt::Frame& frame) {
  if (planted(Mutant::kOvertakesSubscribe)) {
    return false;
  }
  if (frame.type == mqtt::PacketType::kPublish) {
    // A QoS 0 publish is routed by this front's own tables, unless those lag behind the SUBSCRIBE.
    if (!is_acknowledged_publish(frame) && !(session.changes_way && session.keeps_no_local)) {
      return false;
    }
  } else if (!session.changes_way) {
    const bool has_pending_acks = pending_acks_->may_be_unsafe(connection);
    if (!has_pending_acks && session.unanswered.size() == 0) {
      return false;
    }
    if (has_pending_acks) {
      resume_after_acks(connection.id);
    }
  }
  session.is_held_in_order = true;
  connection.waits_for_shards = true;
  return true;
}

void SubscribeOrder::resume_after_acks(ConnectionId id) {
  pending_acks_->then([this, id] {
    if (Connection* connection = connections_->find(id)) {
      resume(*connection);
    }
  });
}

void SubscribeOrder::answered(Connection& connection) {
  SessionSlot* slot = connection.slot();
  if (slot != nullptr && slot->is_durable() && --slot->in_shard->open_subscribes == 0) {
    resume(connection);
  }
}

void SubscribeOrder::resume(Connection& connection) {
  SessionSlot* slot = connection.slot();
  if (slot != nullptr && slot->is_durable() &&
      std::exchange(slot->in_shard->is_held_in_order, false)) {
    connection.waits_for_shards = false;
    wire_->end_hold(connection);
  }
}

}  // namespace godwit::front
