#include "broker/front/connections/session_on_demand.h"

#include <utility>

namespace godwit::front {
namespace {

bool needs_session(const mqtt::Frame& frame) {
  constexpr unsigned kExactlyOnceBit = 0x04;
  return frame.type == mqtt::PacketType::kSubscribe ||
         (frame.type == mqtt::PacketType::kPublish && (frame.flags & kExactlyOnceBit) != 0);
}

}  // namespace

bool SessionOnDemand::holds(Connection& connection, const mqtt::Frame& frame) {
  const SessionSlot* slot = needs_session(frame) ? connection.slot() : nullptr;
  if (slot == nullptr || !slot->is_registered()) {
    return false;
  }
  const records::ConnectionNumber number = number_of(self_, connection.id);
  link_->request(slot->in_shard->shard,
                 records::Open{.connection = number, .registered = slot->in_shard->by.epoch},
                 {ShardWaiter::Kind::kSession, number.value()});
  connection.waits_for_shards = true;
  return true;
}

void SessionOnDemand::entered(SessionSlot& slot, const records::Owned& by) {
  slot.in_shard->by = by;
  slot.in_shard->holds_session = true;
  probe_->session_ended();  // The shard counts the session from now on.
  if (slot.in_shard->is_renewed) {
    link_->request(slot.in_shard->shard, renewal_of(slot),
                   {ShardWaiter::Kind::kSession, slot.in_shard->connection.value()});
  }
  subscriptions_->authorize_again(slot);
  if (std::exchange(slot.connection->waits_for_shards, false)) {
    wire_->end_hold(*slot.connection);
  }
}

}  // namespace godwit::front
