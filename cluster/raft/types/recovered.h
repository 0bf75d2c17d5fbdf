// The state from which a replica starts.
#pragma once

#include <cstddef>
#include <vector>

#include "cluster/raft/types/entry.h"
#include "cluster/raft/types/message.h"
#include "cluster/raft/types/ready.h"

namespace godwit::raft {

struct Recovered {
  HardState hard_state;
  // The state machine's durable state includes everything up to `applied.last`. A replica that was
  // just created for a running group has term 0, index 0 and no members.
  SnapshotMeta applied;
  // The first index that is still in the log on disk. Only a snapshot can replace older entries.
  LogIndex log_first{1};
  // Approximate size of the entries from `log_first` to `applied.last`.
  std::size_t old_log_bytes = 0;
  // The log from the entry after `applied.last` on, as far as it is durable.
  std::vector<Entry> entries;
};

}  // namespace godwit::raft
