// Drains lets a front wait until the messages that any node has routed so far have arrived (P-26).
//
// In one round, every node asks its fronts for their mail, notes what its lanes, requests and
// outboxes hold then, and replies when that has left. So a round moves each message by one hop.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/server/answer_router.h"

namespace godwit::shard_server {

class Drains {
 public:
  // A RETAIN message at QoS 2 passes the shards of its session and its topic before it arrives.
  static constexpr std::uint64_t kHops = 3;
  // In a cluster a wait ends after this time, because of a fault or because a node is too old to
  // reply. What is still on its way then is for a subscription at QoS 0, and may be lost.
  static constexpr Duration kPatience = std::chrono::seconds(2);

  Drains(const LocalShards& shards, PeerSessions& peer_sessions, AnswerRouter& router)
      : shards_(shards),
        peer_sessions_(peer_sessions),
        router_(router),
        heard_(shards.identity().thread_count) {}

  void wait(const records::NodeBarrier& barrier);
  void hear(NodeId from, const records::PeerBatch& peer_batch);
  // Takes a front's reply, which is a RoutesTold of no node.
  void heard(const records::RoutesTold& told) { heard_.at(told.to.value()) = told.index; }
  [[nodiscard]] bool has_work() const { return !waiting_.empty() || !duties_.empty(); }
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const {
    return waiting_.empty() ? kNever : waiting_.front().until;
  }

 private:
  struct Waiting {
    records::NodeBarrier barrier;
    std::uint64_t last_round = 0;
    Instant until;
  };
  // A Mark notes what this node held for one shard, or as its leader.
  struct Mark {
    ShardId shard;
    records::LaneSequence lane_end;
    Token last_request;
    raft::LogIndex entry = {};
    std::map<records::Destination, records::LaneSequence> outboxes = {};
  };
  // A Duty is this node's part in a round.
  struct Duty {
    std::uint64_t round = 0;
    std::uint64_t call = 0;  // The marks are set when all fronts have replied to this call.
    Instant until;
    std::optional<std::vector<Mark>> marks = {};
  };

  [[nodiscard]] Instant end_of_patience(Instant now) const {
    return shards_.identity().is_clustered ? now + kPatience : kNever;
  }
  void begin_round(Instant now);
  void begin_duty(NodeId asker, std::uint64_t round, Instant now);
  [[nodiscard]] bool is_done(Duty& duty) const;
  [[nodiscard]] std::vector<Mark> marks() const;
  [[nodiscard]] bool has_left(const Mark& mark) const;

  const LocalShards& shards_;
  PeerSessions& peer_sessions_;
  AnswerRouter& router_;
  std::deque<Waiting> waiting_;
  std::uint64_t round_ = first_number(shards_.identity().process);
  // These nodes have not replied in this round. Here and in `duties_`, 0 stands for this node.
  std::set<NodeId> missing_;
  std::map<NodeId, Duty> duties_;
  std::uint64_t calls_ = 0;
  std::vector<std::uint64_t> heard_;  // The last call to which each front has replied.
};

}  // namespace godwit::shard_server
