// GroupLeaves holds the UNSUBSCRIBE of a shared subscription for one drain. A message is
// acknowledged when its group has it, and would end with the group if the last member left before
// it arrives.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/delivery/wire.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class GroupLeaves {
 public:
  GroupLeaves(const FrontSettings& settings, ConnectionTable& connections, ShardLink& link,
              Wire& wire)
      : settings_(settings), connections_(connections), link_(link), wire_(wire) {}

  // Returns true if this packet has to wait; it is read again after a ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame) {
    return frame.type == mqtt::PacketType::kUnsubscribe && holds_unsubscribe(connection, frame);
  }

 private:
  [[nodiscard, gnu::noinline]] bool holds_unsubscribe(Connection& connection,
                                                      const mqtt::Frame& frame) {
    const SessionSlot* slot = connection.slot();
    if (slot == nullptr || connection.has_drained || !may_leave_group(*slot, frame)) {
      connection.has_drained = false;
      return false;
    }
    connection.has_drained = connection.waits_for_drain = connection.has_held_packet = true;
    link_.after_drain(
        [this, id = connection.id] { wire_.resume_after_shards(connections_.find(id)); });
    return true;
  }

  [[nodiscard]] bool may_leave_group(const SessionSlot& slot, const mqtt::Frame& frame) const {
    // Below feature level 4, a drain may wait in vain for a node of an earlier version.
    const bool has_hops = settings_.shards.is_clustered
                              ? settings_.shards.has_versions
                              : settings_.thread_count > 1 || slot.is_durable();
    return has_hops && slot.session.shares.subscribed() > 0 && as_text(frame.body).contains('$');
  }

  const FrontSettings& settings_;
  ConnectionTable& connections_;
  ShardLink& link_;
  Wire& wire_;
};

}  // namespace godwit::front
