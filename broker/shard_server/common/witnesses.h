// Witnesses let a node rely on the routes of a shard whose leader it does not hear (P-1). They are
// up to five storage nodes that the shard's log has appointed.
//
// A witness has a route epoch for each node and shard. Before a leader sends a SUBACK without an
// enrolled node, all witnesses but two must have raised that epoch. So a node has every
// acknowledged route while three witnesses name the epochs that they had before its last lease.
//
//   node ── query ───────► witness ◄── revocation ── leader, for which a SUBSCRIBE waits
//   node ◄── epochs ────── witness ─── done ───────► leader, when its last vouch has expired
//
// From feature level 4 on, a revocation is done only when the epochs are on disk. Below it, a
// witness that starts again counts as one that has raised them all.
//
// The shard server has one `Witness` and one `Vouches`, and uses them on its thread. Pure.
#pragma once

#include <deque>
#include <map>
#include <span>
#include <tuple>
#include <vector>

#include "broker/shard_server/common/leases.h"

namespace godwit::shard_server {

// Release 0.3.0 counts the epochs of each process from 1. Those from here on are unique.
inline constexpr std::uint64_t kUniqueEpochs = std::uint64_t{1} << 56U;

// A Witness keeps the route epochs of all nodes that ask it, its own node included.
class Witness {
 public:
  // An earlier process of this node may have vouched until `started`.
  // No other process may use the epochs after `last_epoch`.
  Witness(std::size_t shard_count, Instant started, std::uint64_t last_epoch = 0)
      : shard_count_(shard_count),
        started_(started),
        last_epoch_(last_epoch),
        encoded_(last_epoch),
        synced_(last_epoch) {}

  // Takes what an earlier process has stored. Call it before anything else.
  void load(ByteView bytes);
  // Returns the epochs if they have changed. From the first call on, revocations wait for `synced`.
  [[nodiscard]] std::optional<Bytes> take_unstored();
  void synced(ByteView bytes);
  // The stored bytes also say whether the node lends (P-32). Returns true once they say yes.
  bool note_lending(bool lends);
  [[nodiscard]] bool lends() const { return lends_since_.has_value(); }

  [[nodiscard]] records::WitnessReply answer(NodeId node, const records::WitnessQuery& query,
                                             Instant now);
  void revoke(NodeId leader, const records::Revocation& revocation);
  // Returns the revocations that are done by now, each with the leader that has asked for it.
  [[nodiscard]] std::vector<std::pair<NodeId, records::Revocation>> take_done(Instant now);
  // Drops the revocations of a leader that will send them again.
  void meet(NodeId leader);

 private:
  struct Asker {
    std::vector<std::uint64_t> epochs;  // By shard.
    std::vector<Instant> vouched;
    Instant asked;
  };
  struct Revoking {
    std::uint64_t number = 0;
    Instant done;
    std::uint64_t epoch = 0;  // This one has to be on disk.
  };

  const std::size_t shard_count_;
  const Instant started_;
  std::uint64_t last_epoch_;
  std::uint64_t encoded_;  // These two are values of `last_epoch_`.
  std::uint64_t synced_;
  bool stores_ = false;
  std::optional<std::uint64_t> lends_since_;  // A value of `last_epoch_`.
  std::map<NodeId, Asker> askers_;
  std::map<std::tuple<NodeId, ShardId, NodeId>, Revoking> revoking_;  // By leader, shard and node.
};

// Vouches holds the route epochs that each witness has reported, and when its vouches expire.
class Vouches {
 public:
  // A vouch lasts `length` from its query.
  Vouches(std::size_t shard_count, Duration length, std::uint64_t last_query)
      : shard_count_(shard_count), length_(length), last_query_(last_query) {}

  // Returns the next query, which goes to all of `witnesses`. Other nodes are forgotten.
  [[nodiscard]] records::WitnessQuery ask(const std::set<NodeId>& witnesses,
                                          std::vector<ShardId> shards, Instant now);
  // Returns the shards that the reply vouches for, valid until the next call.
  std::span<const ShardId> hear(NodeId witness, const records::LaneId& process,
                                const records::WitnessReply& reply, Instant now);
  // Returns how long the routes of a lease that was requested at `leased` may be relied on.
  [[nodiscard]] Instant until(ShardId shard, std::span<const NodeId> witnesses,
                              Instant leased) const;

 private:
  struct Query {
    records::WitnessQuery sent;
    Instant at;
  };
  struct Vouch {
    std::uint64_t epoch = 0;
    Instant since = kNever;  // This node first heard of the epoch then.
    Instant until = Instant::min();
  };
  struct Heard {
    records::LaneId process;
    std::vector<Vouch> shards;
  };

  const std::size_t shard_count_;
  const Duration length_;
  std::uint64_t last_query_;
  std::deque<Query> queries_;
  std::map<NodeId, Heard> heard_;
};

}  // namespace godwit::shard_server
