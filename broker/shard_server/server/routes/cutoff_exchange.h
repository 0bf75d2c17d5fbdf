// The CutoffExchange takes the cutoffs that other nodes send, and removes those of former members
// from this process and from the shards that it leads (P-27).
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include "broker/shard_server/server/membership_driver.h"

namespace godwit::shard_server {

class CutoffExchange {
 public:
  CutoffExchange(LocalShards& shards, PeerSessions& sessions, LeaseExchange& leases,
                 const MembershipDriver& members)
      : shards_(shards),
        known_(sessions.cutoffs()),
        parked_(sessions.parked()),
        leases_(leases),
        members_(members) {}

  // Call it before anything else of the peer batch is read.
  void hear(const records::PeerBatch& peer_batch) {
    for (const records::Cutoff& cutoff : peer_batch.cutoffs) {
      if (!members_.is_shut_out(cutoff.node)) {
        known_.raise(cutoff);
      }
    }
    for (const records::Parked& one : peer_batch.parked) {
      parked_.raise(one);
    }
    close_connections();
  }

  // Call it in each turn.
  void look(Instant now) {
    close_connections();
    if (now < next_look_) {
      return;
    }
    next_look_ = now + kSweepInterval;
    for (const NodeId node : known_.nodes()) {
      if (members_.is_shut_out(node)) {
        known_.forget(node);
      }
    }
    std::ranges::for_each(shards_, [this](LocalShard& local) { sweep(local); });
  }

 private:
  static constexpr Duration kSweepInterval = std::chrono::seconds(10);

  // A subscriber that others have left out must not get a later message (P-31).
  void close_connections() {
    for (const records::Cutoff& cutoff : known_.take_news(closed_)) {
      if (cutoff.node == shards_.identity().node && !planted(Mutant::kSkippedStaysConnected)) {
        leases_.held().change(cutoff.shard, &records::LeaseState::closed_below, cutoff.connections);
        leases_.tell_fronts();
      }
    }
  }

  void sweep(LocalShard& local) const {
    for (const NodeId node : local.replica->shard().lanes().cutoffs().nodes()) {
      if (local.leadership && members_.is_shut_out(node)) {
        local.leadership->propose(records::Enrolment{node, records::Enrolment::Step::kForget});
      }
    }
  }

  LocalShards& shards_;
  records::CutoffTable& known_;
  records::ParkedTable& parked_;
  LeaseExchange& leases_;
  const MembershipDriver& members_;
  std::uint64_t closed_ = 0;  // A cursor in `known_`.
  Instant next_look_ = Instant::min();
};

}  // namespace godwit::shard_server
