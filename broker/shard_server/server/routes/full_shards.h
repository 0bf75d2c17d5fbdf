// FullShards tells the fronts which shards have no majority with disk space, by gossip (P-6).
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include "broker/shard_server/server/membership_driver.h"

namespace godwit::shard_server {

class FullShards {
 public:
  FullShards(LocalShards& shards, PeerNodes& peers, Leases& held, const MembershipDriver& members,
             MetricSheet& metrics)
      : shards_(shards),
        peers_(peers),
        held_(held),
        members_(members),
        gauge_(metrics.add({MetricKind::kGauge, "godwit_shards_full",
                            "Shards of which no majority has disk space."})) {}

  // Call it in each turn of a member.
  void look(Instant now) {
    if (now < next_look_) {
      return;
    }
    next_look_ = now + kInterval;
    if (count_ == 0 && !peers_.gossip().is_full(now)) {
      return;
    }
    count_ = 0;
    const membership::State& state = *members_.membership().record().state;
    for (const KnownShard& known : std::as_const(shards_).known()) {
      Gossip::Voters voters;
      std::ranges::transform(state.placement.at(group_of(known.id()).value()).voters(),
                             std::back_inserter(voters), &raft::Member::node);
      const bool is_full = peers_.gossip().are_full(voters, now);
      held_.change(known.id(), &records::LeaseState::is_full, is_full);
      count_ += is_full ? 1 : 0;
    }
    gauge_.set(count_);
  }

 private:
  static constexpr Duration kInterval = std::chrono::milliseconds(250);

  LocalShards& shards_;
  PeerNodes& peers_;
  Leases& held_;
  const MembershipDriver& members_;
  Metric& gauge_;
  std::int64_t count_ = 0;
  Instant next_look_ = Instant::min();
};

}  // namespace godwit::shard_server
