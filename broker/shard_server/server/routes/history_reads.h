// HistoryReads takes the asks of readers to the leader of their shard, and answers those for the
// shards that are led here (docs/internals/history.md). All readers together get the work of about
// one slice in a turn, so that a scan delays neither clients nor heartbeats.
//
// Owned by ShardServer, used on its thread. Pure.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "broker/shard_server/server/routes/retained_barriers.h"
#include "broker/shard_server/server/storage/shard_storage.h"

namespace godwit::shard_server {

class HistoryReads {
 public:
  // Further asks get no answer, and are repeated.
  static constexpr std::size_t kAsksMax = 65'536;
  // An ask that follows a history is answered after this time, even without a message.
  static constexpr Duration kFollowTime = std::chrono::seconds(2);
  // Such asks are looked at no more often, so that busy histories give them several at a time.
  static constexpr Duration kFollowPause = std::chrono::milliseconds(10);
  // While the node's shards apply entries, and for kWrittenTime afterwards, readers that are behind
  // together get one unit of work in kScanPause. They would otherwise take every idle moment of all
  // threads on their way, and each hop of a publish would wait behind them.
  static constexpr Duration kScanPause = std::chrono::microseconds(10);
  static constexpr std::int64_t kWrittenSliceWork = 64;  // Their slices are smaller then.
  static constexpr Duration kWrittenTime = std::chrono::milliseconds(200);

  // All of these outlive the object.
  struct Needs {
    LocalShards& shards;
    PeerNodes& peers;
    ShardStorage& storage;
    AnswerRouter& router;
    RetainedBarriers& barriers;
  };
  HistoryReads(const Needs& needs, MetricSheet& metrics);

  void ask(records::HistoryAsk ask);
  // `from` is 0 for this process.
  void hear(NodeId from, records::HistoryAsk ask);
  [[nodiscard]] bool has_work() const {
    return !ready_.empty() || !scans_.empty() || !following_.empty();
  }
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Asked {
    NodeId node;
    records::HistoryAsk ask;
    Instant until;
  };
  struct Following {
    std::vector<Asked> asks;
    raft::LogIndex seen;  // No ask has a new message as of this entry.
    Instant looked = Instant::min();
    Instant until = kNever;
  };

  [[nodiscard]] Instant due(ShardId shard, const Following& following) const;
  void wake(ShardId shard, Following& following, Instant now);
  void scan(Instant now);
  // Both return the work that they have taken.
  std::int64_t serve_some(std::deque<Asked>& asks, std::int64_t work_max, Instant now);
  [[nodiscard]] std::int64_t serve(Asked asked, std::int64_t work_max, Instant now);
  void answer(const Asked& asked, records::HistorySlice slice);

  Needs needs_;
  Metric& slices_;
  Metric& dropped_;
  std::deque<Asked> ready_;
  std::deque<Asked> scans_;  // The asks of readers that are behind.
  Instant scans_at_ = Instant::min();
  std::uint64_t applied_ = 0;               // The sum over all replicas,
  Instant written_until_ = Instant::min();  // and kWrittenTime after it was last seen to change.
  std::map<ShardId, Following> following_;
  std::size_t follower_count_ = 0;
};

}  // namespace godwit::shard_server
