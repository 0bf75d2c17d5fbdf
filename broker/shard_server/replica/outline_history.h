// The OutlineHistory of a replica has the latest changes to its routes and retained messages, by
// log index. Followers keep it too, so the next leader continues where a node is.
//
// Owned by a LocalShard, used on the shard server's thread. Pure.
#pragma once

#include <deque>
#include <string>

#include "broker/records/peers/outline.h"
#include "broker/shard_server/replica/shard_replica.h"

namespace godwit::shard_server {

class OutlineHistory {
 public:
  // Older changes are dropped, and with them their hold on large payloads.
  static constexpr Duration kAgeMax = std::chrono::seconds(30);

  // Adds the entry that the replica has just applied. After a gap the history begins anew.
  void add(const ShardReplica& replica, Instant now);
  // Drops the oldest changes beyond `bytes_max`. Some node waits for those after `needed`, and
  // they may take eight times as much.
  void trim(std::size_t bytes_max, raft::LogIndex needed, Instant now);

  // Returns whether all changes after `index` are here, for a replica that has applied `applied`.
  [[nodiscard]] bool continues(raft::LogIndex index, raft::LogIndex applied) const {
    return index == applied || (index >= begin_ && end_ == applied);
  }
  [[nodiscard]] bool has_changes_after(raft::LogIndex index) const {
    return !entries_.empty() && entries_.back().index > index;
  }
  // Adds the changes after `piece.from`. Lowers `piece.to` if they take more than `bytes_max`.
  void fill(records::OutlinePiece& piece, std::size_t bytes_max) const;
  void add_refs(records::PayloadRefs& refs) const;

 private:
  struct Changes {
    raft::LogIndex index;
    Instant applied;
    std::string bytes;
  };

  raft::LogIndex begin_;  // The history has the entries after this one, up to `end_`.
  raft::LogIndex end_;
  std::deque<Changes> entries_;
  std::size_t bytes_ = 0;
};

// Returns the changes that make the outline of a shard from nothing, in at least one part.
[[nodiscard]] Result<std::deque<std::string>, shard::ApplyError> whole_outline_of(
    shard::Shard& shard, std::size_t part_bytes);

}  // namespace godwit::shard_server
