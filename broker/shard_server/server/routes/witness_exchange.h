// The WitnessExchange keeps a shard without a majority from stopping the publishes that do not need
// it (P-1; common/witnesses.h). It has three parts: it asks witnesses for this node, it is a
// witness, and it enrols, revokes and releases nodes in the shards that are led here.
//
// No node is enrolled while a shard has at most three storage nodes: if it lost its majority, too
// few witnesses would be left.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <utility>

#include "broker/shard_server/common/witnesses.h"
#include "broker/shard_server/server/membership_driver.h"
#include "broker/shard_server/server/routes/outage_exchange.h"

namespace godwit::shard_server {

class WitnessExchange {
 public:
  struct Needs {
    LocalShards& shards;
    PeerSessions& sessions;
    Leases& held;
    MembershipDriver& members;
    OutageExchange& outages;  // Its loans stand in for missing vouches.
  };
  explicit WitnessExchange(const Needs& needs);

  // Has the revocations sent again, because a new peer session has opened.
  void meet(NodeId node);
  void hear(NodeId from, const records::PeerBatch& peer_batch);
  // Call it in each turn; it acts ten times a second.
  void look(Instant now);

 private:
  // A witness that is dismissed, or whose attachment has ended. It stays until no node counts on it
  // any more.
  struct Parting {
    raft::Term term;
    raft::LogIndex index;  // This entry shows that.
    Instant ends = kNever;
  };

  // Returns the witnesses that this node may count on for a shard.
  [[nodiscard]] std::vector<NodeId> witnesses_of(ShardId shard);
  void ask(Instant now);
  void hear(NodeId from, const records::LaneId& process, const records::WitnessReply& reply);
  void hear(NodeId from, const records::Revocation& revocation);
  void report_done(Instant now);
  // Returns the witness, with the epochs of the previous process.
  Witness& witness();

  void revoke(LocalShard& local, NodeId node);
  void revoke_silent(LocalShard& local, Instant now);
  void review_enrolments(LocalShard& local, Instant now);
  [[nodiscard]] std::optional<records::Enrolment::Step> next_step(LocalShard& local, NodeId node,
                                                                  bool enrols, Instant now);
  [[nodiscard]] bool has_parted(LocalShard& local, NodeId node, Instant now);

  Needs needs_;
  Witness witness_;
  bool is_loaded_ = false;
  Vouches vouches_;
  std::map<std::pair<ShardId, NodeId>, Parting> partings_;
  std::uint64_t last_revocation_;
  Instant next_look_ = Instant::min();
  Instant next_query_ = Instant::min();
};

}  // namespace godwit::shard_server
