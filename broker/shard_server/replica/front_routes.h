// Tracks how far the fronts of this process know the routes of a shard (P-1).
//
// Owned by a shard replica, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "broker/records/shard_mail.h"
#include "broker/shard_server/common/mutant.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

class FrontRoutes {
 public:
  explicit FrontRoutes(std::uint16_t thread_count) : heard_(thread_count) {}

  // Records that all fronts were sent the routes up to this entry. Each front will acknowledge.
  void told(raft::LogIndex index) { told_ = index; }
  // Records a front's acknowledgement. Returns true if the index that all fronts know has risen.
  bool heard(const records::RoutesTold& told) {
    const raft::LogIndex before = least();
    heard_.at(told.to.value()) = raft::LogIndex(told.index);
    return least() > before;
  }
  // Returns the entry up to which all fronts know every route. `applied` is the last applied entry.
  [[nodiscard]] raft::LogIndex known(raft::LogIndex applied) const {
    return std::min(cap_,
                    least() < told_ && !planted(Mutant::kKnowsUnreadRoutes) ? least() : applied);
  }
  // Keeps later entries from counting as known, so that their SUBACKs wait until `release`.
  void hold_at(raft::LogIndex index) { cap_ = std::min(cap_, index); }
  void release() { cap_ = raft::LogIndex(UINT64_MAX); }

 private:
  [[nodiscard]] raft::LogIndex least() const {
    return heard_.empty() ? told_ : *std::ranges::min_element(heard_);
  }

  raft::LogIndex told_;
  raft::LogIndex cap_{UINT64_MAX};
  std::vector<raft::LogIndex> heard_;  // Last acknowledged entry, by thread.
};

}  // namespace godwit::shard_server
