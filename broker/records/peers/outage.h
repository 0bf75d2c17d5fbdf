// These parts of a peer batch let nodes go on beside a shard without a majority
// (docs/internals/outages.md). They exist from feature level 4 on.
//
// The types are values. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "broker/records/commands/command.h"

namespace godwit::records {

struct OutageQuery {
  std::uint64_t number = 0;           // 0 means no query.
  std::vector<ShardId> silent = {};   // The writer has no lease from these shards.
  std::vector<ShardId> lacking = {};  // No witnesses vouch for its routes of these.
};

// A node answers for each shard from which it has no lease either.
struct OutageReport {
  ShardId shard;
  std::uint64_t query = 0;
  bool is_down = false;
  bool is_excluded = false;
  // For `loan` from the query, no SUBACK goes out for a route of a later entry than `routes`.
  std::chrono::milliseconds loan{};
  std::uint64_t routes = 0;
  std::uint64_t applied = 0;  // The writer's replica has this entry; 0 means no replica.
};

// Nobody waits for the messages up to `last` in this outbox any more. So their destination has to
// take them before any newer message (P-30).
struct Parked {
  ShardId from;
  ShardId to;
  LaneSequence last;
  std::uint64_t rank = 0;  // It is above that of all notes of other shards that the source knew.
};

// A table has at most one row for each pair of shards.
class ParkedTable {
 public:
  struct Row {
    LaneSequence last;
    std::uint64_t raised_at = 0;
    std::uint64_t rank = 0;
  };
  using Sources = std::map<ShardId, Row>;

  void raise(const Parked& parked) {
    if (Row& row = rows_[parked.to][parked.from]; parked.last > row.last) {
      row = {parked.last, ++raises_, std::max(row.rank, parked.rank)};
    }
  }
  [[nodiscard]] std::uint64_t raises() const { return raises_; }
  [[nodiscard]] std::uint64_t next_rank(ShardId from, ShardId to) {
    std::uint64_t rank = 1;
    for (const auto& [source, row] : rows_[to]) {
      rank = std::max(rank, source == from ? row.rank : row.rank + 1);
    }
    return rank;
  }
  // No shard waits for what an excluded one has parked.
  void waive(ShardId from, bool is_waived) {
    raises_ +=
        is_waived ? static_cast<std::size_t>(waived_.insert(from).second) : waived_.erase(from);
  }
  [[nodiscard]] bool is_waived(ShardId from) const { return waived_.contains(from); }
  // Returns null if nothing was ever parked for the shard.
  [[nodiscard]] const Sources* find(ShardId to) const {
    const auto found = rows_.find(to);
    return found == rows_.end() ? nullptr : &found->second;
  }
  // Works as CutoffTable::take_news does.
  [[nodiscard]] std::vector<Parked> take_news(std::uint64_t& cursor) const {
    std::vector<Parked> news;
    const std::uint64_t known = std::exchange(cursor, raises_);
    for (auto to = rows_.begin(); known != raises_ && to != rows_.end(); ++to) {
      for (const auto& [from, row] : to->second) {
        if (row.raised_at > known) {
          news.push_back({from, to->first, row.last, row.rank});
        }
      }
    }
    return news;
  }

 private:
  std::map<ShardId, Sources> rows_;  // By destination.
  std::set<ShardId> waived_;
  std::uint64_t raises_ = 0;
};

}  // namespace godwit::records
