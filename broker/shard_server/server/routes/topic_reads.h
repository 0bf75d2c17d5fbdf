// From feature level 4 on, TopicReads lets a subscription read retained messages after one query to
// each shard that may have any for it (P-10). Readers from the same shard share a query, and no
// read waits for any other shard.
//
//   asker:   ReadQuery ──►                                       ◄── ReadIndex, apply, ReadBegins
//   leader:  quorum ─► entries made so far are applied ─► their live copies have arrived
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/server/answer_router.h"

namespace godwit::shard_server {

class TopicReads {
 public:
  TopicReads(LocalShards& shards, AnswerRouter& router) : shards_(shards), router_(router) {}

  [[nodiscard]] bool empty() const { return rounds_.empty() && held_.empty(); }

  // --- the readers of this process ---------------------------------------------------------------

  void wait(const records::RetainedBarrier& barrier);
  // Returns the queries that are due. One without a reply is repeated, because leaders change.
  [[nodiscard]] std::vector<records::ReadQuery> take_queries(Instant now);
  void answered(const records::ReadIndex& index);
  void answer_readers();
  [[nodiscard]] Instant next_deadline() const;

  // --- queries to the leaders here ---------------------------------------------------------------

  // Takes a query after which a quorum has confirmed the leader.
  void hold(NodeId asker, const records::ReadQuery& query);
  [[nodiscard]] std::vector<std::pair<NodeId, records::ReadIndex>> take_replies();

 private:
  static constexpr Duration kRepeatInterval = std::chrono::milliseconds(100);

  struct Reader {
    ThreadIndex from;
    records::ReadBegins answer;
    std::size_t missing = 0;  // So many shards have not replied.
  };
  using Readers = std::vector<std::shared_ptr<Reader>>;
  struct Round {
    Readers current;
    Readers next;  // These have come after the query.
    std::uint64_t number = 0;
    Instant asks_at = Instant::min();
    std::optional<records::ReadIndex> reply;
  };
  struct Held {
    records::ReadIndex reply;  // Its index is the last of the log until that is applied.
    std::vector<records::OutboxDone> copies = {};  // They are noted then.
  };
  [[nodiscard]] static bool is_due(Held& held, NodeId asker, const ShardReplica& replica);

  LocalShards& shards_;
  AnswerRouter& router_;
  std::map<std::pair<ShardId, ShardId>, Round> rounds_;  // By the shards of topics and readers.
  std::map<std::tuple<NodeId, ShardId, ShardId>, Held> held_;  // By the asker, and the same two.
  std::uint64_t last_number_ = first_number(shards_.identity().process);
};

}  // namespace godwit::shard_server
