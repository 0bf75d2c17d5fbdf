// RetainedBarriers makes a front wait before a client reads retained messages, until every
// acknowledged retained message has arrived on this node (P-10). It asks the leaders for the rounds
// of peers/reads.h, and answers such queries for the shards that are led here. The administration
// waits in the same way, and also for the messages on their way to queues. From feature level 4 on,
// subscriptions take the shorter way of topic_reads.h.
//
// Owned by the shard server, used on its thread. On a node that is alone, only the administration
// uses it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/peers/reads.h"
#include "broker/shard_server/server/answer_router.h"
#include "broker/shard_server/server/routes/topic_reads.h"

namespace godwit::shard_server {

class RetainedBarriers {
 public:
  RetainedBarriers(LocalShards& shards, PeerSessions& peer_sessions, AnswerRouter& router)
      : shards_(shards), peer_sessions_(peer_sessions), router_(router) {}

  // --- the readers of this process ---------------------------------------------------------------

  void wait(const records::RetainedBarrier& barrier) {
    if (barrier.reader) {
      topic_reads_.wait(barrier);
      return;
    }
    ++readers_;
    reads_.wait({barrier});
  }
  [[nodiscard]] bool has_readers() const {
    return readers_ > 0 || !held_queries_.empty() || !topic_reads_.empty();
  }
  void ask_leaders(Instant now);
  void answered(const records::ReadIndex& index) {
    index.reader ? topic_reads_.answered(index) : reads_.answered(index);
  }
  void answer_readers();
  // Begins the first rounds anew that may rely on the outboxes of the shard's replica.
  void source_changed(ShardId shard);
  [[nodiscard]] Instant next_deadline() const {
    return std::min(reads_.next_deadline(), topic_reads_.next_deadline());
  }

  // --- queries to the leaders here ---------------------------------------------------------------

  // Starts a Raft read (ReadIndex), if the shard is led here.
  void read_index(const records::ReadQuery& query, NodeId asker);
  // Calls `then` once a quorum has confirmed that the shard is led here, and otherwise never.
  void confirm(ShardId shard, std::function<void()> then);
  void read_ready(ShardId shard, raft::ReadToken token);
  // A lost read needs no reply, because the node that asked repeats its query.
  void read_lost(raft::ReadToken token) { queries_.erase(token); }

 private:
  struct Query {
    NodeId node;
    records::ReadQuery asked;
    std::function<void()> then = nullptr;  // If it is set, nobody gets a reply.
  };
  // Identifies a message in transit from one shard to another.
  struct Promised {
    ShardId from;
    ShardId to;
    records::LaneSequence sequence;
  };
  struct BehindOutboxes {
    Reads::Reader reader;  // The reader as it enters its second round.
    std::vector<Promised> promised;
  };

  // The leader answers this query when it has applied entry `last`, and `promised` has arrived.
  struct HeldQuery {
    std::uint64_t number = 0;
    raft::LogIndex last;
    std::vector<Promised> promised;
  };

  static void add_promised(const LocalShard& source, bool covers_queues,
                           std::vector<Promised>& promised);
  // Removes the messages that have arrived, and returns true if none is left.
  [[nodiscard]] bool have_arrived(std::vector<Promised>& promised);
  void reply(NodeId node, ShardId shard, std::uint64_t number);
  void reply(NodeId node, const records::ReadIndex& index);
  void ask(const records::ReadQuery& query);
  [[nodiscard]] std::vector<Promised> promised_by_all(bool covers_queues) const;
  void look_at_outboxes();
  void skip_down_shards();
  void finish(const Reads::Reader& reader);

  LocalShards& shards_;
  PeerSessions& peer_sessions_;
  AnswerRouter& router_;
  std::size_t readers_ = 0;
  Reads reads_{first_number(shards_.identity().process)};
  TopicReads topic_reads_{shards_, router_};
  std::vector<BehindOutboxes> behind_outboxes_;
  std::vector<records::RetainedBarrier> stalled_;  // These begin anew when no shard is down.
  std::map<raft::ReadToken, Query> queries_;
  std::map<std::pair<NodeId, ShardId>, HeldQuery> held_queries_;
  std::uint64_t last_read_ = 0;
};

}  // namespace godwit::shard_server
