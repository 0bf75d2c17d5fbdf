// StoredValues reads retained messages back for the fronts of any node
// (docs/internals/retained-on-disk.md). It never waits for the disk: another thread reads the rows.
//
// Owned by ShardServer, used on its thread. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "broker/shard_server/server/membership_driver.h"

namespace godwit::shard_server {

struct RowRead {
  NodeId node;  // This node has asked; 0 means this process.
  ThreadIndex front;
  std::uint64_t number = 0;
  Bytes key;
  std::string record = {};  // It stays empty if there is no such row.
  std::string error = {};
  bool is_as_far = false;
};
// Fills in the record, unless it is known, or the error. Thread: any.
void read_row(const storage::Reader& rows, RowRead& read);

class StoredValues {
 public:
  // All of these outlive the object.
  struct Needs {
    LocalShards& shards;
    PeerNodes& peers;
    ShardStorage& storage;
    AnswerRouter& router;
    const MembershipDriver& members;
  };
  StoredValues(const Needs& needs, MetricSheet& metrics);

  // Says whether a node has a replica of the shard, or may have for all that is known here.
  [[nodiscard]] bool may_hold(NodeId node, ShardId shard) const;

  void ask(records::RetainedAsk ask);
  void hear(NodeId from, const records::RetainedAsk& ask);
  // Each of these must come back to `finish`, after `read_row`.
  [[nodiscard]] std::vector<RowRead> take_reads() { return std::exchange(reads_, {}); }
  void finish(std::vector<RowRead> reads);

 private:
  // Further asks get no answer, and are repeated.
  static constexpr std::size_t kReadsMax = 16'384;

  void answer(RowRead read);

  Needs needs_;
  Metric& count_;
  Metric& dropped_;
  std::vector<RowRead> reads_;
  std::size_t unfinished_ = 0;
};

}  // namespace godwit::shard_server
