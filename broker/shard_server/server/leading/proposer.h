// The Proposer begins the leaderships of this node, passes requests to them, and proposes their
// entries. All shards share one bound on the bytes in flight, and take turns when it is reached.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <optional>

#include "broker/shard_server/peers/peer_nodes.h"
#include "broker/shard_server/server/leading/gathering.h"
#include "broker/shard_server/server/leading/performer.h"

namespace godwit::shard_server {

class Proposer {
 public:
  Proposer(LocalShards& shards, PeerNodes& peers, AnswerRouter& router, Performer& performer)
      : shards_(shards),
        peers_(peers),
        router_(router),
        performer_(performer),
        rules_{.late_receivers = LateReceivers(shards.identity().shard_count)} {}

  // These functions set the LeaderRules; ShardServer describes the first two.
  void use(const access::Logins* logins, bool is_incomplete);
  void set_policy(const access::Policy& policy);
  void set_has_room(bool has_room) { rules_.has_room = has_room; }
  void set_letter_flow(records::LetterFlow flow);
  // In a cluster, a will waits for its client's exchanges, unless they may wait for a lost shard.
  void set_has_lost_shard(bool has_lost);
  [[nodiscard]] LateReceivers& late_receivers() { return rules_.late_receivers; }
  // Notes that a node has connected, and whether its version understands a leader's verdicts.
  void met(NodeId node, bool knows_verdicts);
  void partners_changed();

  // Begins a new leadership, because the shard's Raft core has become the leader.
  void lead(LocalShard& local);
  // Passes a request of node `asker` to the shard's leadership, or refuses it if there is none.
  // `asker` is 0 for a front that asks without a shard client.
  void ask(LocalShard& local, Request request, NodeId asker);
  [[nodiscard]] Gathering& gathering() { return gathering_; }
  // Proposes the entries of all shards.
  void propose();
  // Ends a turn: the shards without work are not visited until their next input or deadline.
  void let_shards_rest();
  // Returns when a shard next has work without new input.
  [[nodiscard]] Instant next_deadline() const;

 private:
  void release_wills(bool only_letters);
  // `bytes_in_flight` counts the entries of all shards. Returns false if a large entry has to wait.
  bool propose(LocalShard& local, std::size_t& bytes_in_flight, Instant now);
  // Makes the acknowledgements due that would soon need a round of their own.
  void take_acks_along(Instant now);
  void admit(LocalShard& local, Instant now);
  // Returns whether the Raft lease holds, so that no other node can lead.
  [[nodiscard]] bool has_lease(ShardId shard) const;
  // Returns whether a leadership transfer is in progress. Requests then wait for the next leader.
  [[nodiscard]] bool is_handed_over(ShardId shard) const;
  // Returns whether the shard is led here, and may not propose at present.
  [[nodiscard]] bool is_held(const LocalShard& local) const;

  LocalShards& shards_;
  PeerNodes& peers_;
  AnswerRouter& router_;
  Performer& performer_;
  LeaderRules rules_;
  bool is_in_round_ = false;  // See ServerLimits::round_entries.
  Instant round_ends_ = Instant::min();
  Gathering gathering_;
  bool gathers_ = false;  // A shard waits for the end of the gathering.
  Instant next_acks_ = Instant::min();
  std::optional<ShardId> first_;  // The shard that proposes first; set while a full entry waits.
};

}  // namespace godwit::shard_server
