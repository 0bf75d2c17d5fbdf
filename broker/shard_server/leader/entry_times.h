// EntryTimes measures how long a leader's entries take from their proposal until they are on its
// disk, and until they are committed and applied.
//
// A leadership owns it. Pure.
#pragma once

#include "base/containers/fifo.h"
#include "base/time.h"
#include "broker/shard_server/common/probe.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

class EntryTimes {
 public:
  void proposed(raft::LogIndex index, Instant now) { in_flight_.push_back({index, now}); }
  [[nodiscard]] bool waits_for_disk() const {
    return !in_flight_.empty() && !in_flight_.back().is_synced;
  }
  void synced(raft::LogIndex up_to, Instant now, Probe& probe) {
    for (Timed& entry : in_flight_) {
      if (entry.index <= up_to && !std::exchange(entry.is_synced, true)) {
        probe.entry_synced(now - entry.proposed);
      }
    }
  }
  void applied(raft::LogIndex up_to, Instant now, Probe& probe) {
    while (!in_flight_.empty() && in_flight_.front().index <= up_to) {
      probe.entry_committed(now - in_flight_.pop_front().proposed);
    }
  }

 private:
  struct Timed {
    raft::LogIndex index;
    Instant proposed;
    bool is_synced = false;
  };
  Fifo<Timed> in_flight_;  // ServerLimits::entries_in_flight_max bounds it.
};

}  // namespace godwit::shard_server
