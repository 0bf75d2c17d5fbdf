// The end marker of one replica, and the check for lost entries at startup (P-13).
//
// A damaged tail of a log looks like a write that a crash has cut off. So a small file beside the
// log records how far this replica has acknowledged, and its term and vote. The marker may lag
// behind the log, but is never ahead of it.
//
// The types are values, and the functions are pure.
#pragma once

#include <optional>

#include "base/time.h"
#include "cluster/raft/types/recovered.h"

namespace godwit::replica {

// The position is written to the marker at most this often; an acknowledgement never waits for it.
inline constexpr Duration kMarkInterval = std::chrono::milliseconds(100);

struct EndMarker {
  raft::HardState hard_state;  // Synced here before it is used.
  raft::LogPosition
      acknowledged;  // The newest entry acknowledged, as of at most kMarkInterval ago.
  friend bool operator==(const EndMarker&, const EndMarker&) = default;
};

// Takes the position at which the log will end once a leader has replaced its tail. That may be
// before the marker, because the new entries may have an older term than the replaced ones (Raft,
// figure 8). Returns true if the marker has moved. It must then be synced before the log changes;
// otherwise a crash would look like data loss.
[[nodiscard]] bool move_back(EndMarker& marker, raft::LogPosition end);

// Returns the position of the newest recovered entry, or the applied position if there is none.
[[nodiscard]] raft::LogPosition end_of(const raft::Recovered& recovered);

// The data that the store found when it opened.
struct Found {
  raft::Recovered recovered;
  // True if bytes were dropped that were not the unfinished end of the last write.
  bool damaged = false;
};

// Returns the state to start from. It has the newer term and vote of the store and the marker, and
// is amnesiac if an acknowledged entry may be missing. `marker` is empty if the marker is missing
// or damaged, which also counts as a loss for a replica that has data.
[[nodiscard]] raft::Recovered judge(Found found, const std::optional<EndMarker>& marker);

}  // namespace godwit::replica
