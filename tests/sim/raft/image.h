// One replica's data on a node's disk: the log, the saved state, and the end marker.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "cluster/replica/disk/end_marker.h"
#include "cluster/replica/ports/log_store.h"

namespace godwit::sim {

// The saved state of a state machine.
using SavedState = std::shared_ptr<const raft::InstallSnapshot>;

// One durable replica.
class Image {
 public:
  explicit Image(raft::ReplicaId replica) : replica_(replica) {}

  [[nodiscard]] raft::ReplicaId replica() const { return replica_; }
  [[nodiscard]] raft::LogPosition last() const;
  [[nodiscard]] raft::LogPosition saved_position() const {
    return saved_ ? saved_->meta.last : raft::LogPosition{};
  }
  [[nodiscard]] const SavedState& saved() const { return saved_; }
  [[nodiscard]] raft::LogIndex first() const { return first_; }
  // Returns null if the entry is not in the log.
  [[nodiscard]] const raft::Entry* entry(raft::LogIndex index) const;
  // Returns the position at which the log ends after `persist`, if that is before its present end.
  [[nodiscard]] std::optional<raft::LogPosition> earlier_end_after(
      const raft::Persist& persist) const;

  // --- writing, in the order of the log --------------------------------------------------------

  void write(const raft::Persist& persist);
  void save(SavedState state) { saved_ = std::move(state); }
  void compact(raft::LogIndex through);

  // --- damage ----------------------------------------------------------------------------------

  // Recovery finds entry `index` bad and drops it and what follows.
  void damage_from(raft::LogIndex index);

  [[nodiscard]] replica::Found recover() const;

  replica::EndMarker marker;
  bool has_marker = false;
  std::uint64_t moves_back = 0;  // The number of writes that have moved the end of the log back.

 private:
  raft::ReplicaId replica_;
  raft::HardState hard_state_;
  raft::LogIndex first_{1};          // First index of the log.
  std::deque<raft::Entry> entries_;  // From first_ on.
  SavedState saved_;
  bool damaged_ = false;
};

}  // namespace godwit::sim
