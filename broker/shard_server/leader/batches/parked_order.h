// Chooses the lane batches that a returning shard may take while other shards have parked messages
// for it (P-30). It merges their lanes by rank, so it needs the next batch of each.
//
// A leadership makes one for each such entry. Pure.
#pragma once

#include <algorithm>
#include <map>

#include "broker/records/commands/command.h"
#include "broker/records/peers/outage.h"
#include "broker/shard/state/lanes.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

class ParkedOrder {
 public:
  ParkedOrder(const records::ParkedTable& table, ShardId to, const shard::Lanes& lanes) {
    const records::ParkedTable::Sources* all = table.find(to);
    if (all == nullptr) {
      return;
    }
    for (const auto& [from, note] : *all) {
      const auto taken = lanes.last(records::lane_of(from)).value_or(records::LaneSequence());
      if (taken < note.last && !table.is_waived(from)) {
        sources_.emplace(from, Source{note, records::after(taken)});
      }
    }
  }

  [[nodiscard]] bool is_over() const { return sources_.empty(); }

  // Call this for all waiting batches first.
  void see(const records::PublishBatch& batch) {
    if (Source* its = source_of(batch); its != nullptr && batch.first <= its->expected) {
      its->head = std::min(its->head.value_or(UINT64_MAX), its->rank_of(batch));
    }
  }
  // Unless the log `is_settled`, a batch that seems to be missing may be on its way into it.
  [[nodiscard]] bool holds(const records::PublishBatch& batch, bool is_settled) {
    const Source* its = source_of(batch);
    if (its == nullptr || sources_.size() == 1 || planted(Mutant::kParkedInAnyOrder)) {
      return its == nullptr;
    }
    // A batch behind a gap goes, because its refusal makes the source resend.
    return !is_settled || (its->head && std::ranges::any_of(sources_, [&](const auto& one) {
                             return !one.second.head || *one.second.head < its->rank_of(batch);
                           }));
  }

 private:
  struct Source {
    records::ParkedTable::Row note;
    records::LaneSequence expected;
    std::optional<std::uint64_t> head = {};  // The rank of its next batch.

    // A batch has no rank if it was sent before it was parked.
    [[nodiscard]] std::uint64_t rank_of(const records::PublishBatch& batch) const {
      return batch.rank != 0 ? batch.rank : note.rank;
    }
  };

  // Returns null unless the batch begins with a parked message.
  [[nodiscard]] Source* source_of(const records::PublishBatch& batch) {
    const auto found = records::is_shard_lane(batch.lane)
                           ? sources_.find(records::shard_of(batch.lane))
                           : sources_.end();
    return found == sources_.end() || batch.first > found->second.note.last ? nullptr
                                                                            : &found->second;
  }

  std::map<ShardId, Source> sources_;
};

}  // namespace godwit::shard_server
