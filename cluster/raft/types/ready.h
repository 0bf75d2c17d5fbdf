// The output of the core. `Raft::ready()` returns each item once. The driver executes all items, in
// any order unless a comment here says otherwise.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "cluster/raft/types/configuration.h"
#include "cluster/raft/types/entry.h"
#include "cluster/raft/types/ids.h"
#include "cluster/raft/types/message.h"

namespace godwit::raft {

// The persistent state of a replica (paper, figure 2). The default values are those of a replica
// that has nothing on disk yet.
struct HardState {
  Term term;
  ReplicaId vote;         // The vote in `term`; 0 means none yet.
  bool amnesiac = false;  // P-13: never votes and never counts again under this replica id.
  friend bool operator==(const HardState&, const HardState&) = default;
};

// One request to the storage. Requests become durable in the order of their numbers; when a request
// is durable, its `messages` are sent and its number is passed to `Raft::persisted`. A request
// without state, entries and snapshot only waits for the earlier requests and needs no write.
struct Persist {
  PersistNumber number;
  std::optional<HardState> hard_state;
  // The snapshot replaces the whole log and state. It takes effect before `entries`.
  std::optional<InstallSnapshot> snapshot;
  // Consecutive entries. They replace everything in the log from the index of the first one on.
  std::vector<Entry> entries;
  std::vector<Message> messages;

  [[nodiscard]] bool writes() const { return hard_state || snapshot || !entries.empty(); }
};

// The answer to `Raft::read`: once the state machine has applied `index`, a read from it is
// linearizable (thesis, section 6.4).
struct ReadState {
  ReadToken token;
  LogIndex index;
};

// A follower needs entries that are on disk only. Answer with `Raft::fetched`.
struct Fetch {
  ReplicaId to;
  LogIndex first;
  std::size_t entries_max = 0;
  std::size_t bytes_max = 0;  // The first entry is returned even if it is larger.
};

// Entries read back from disk for a follower, in answer to a Fetch.
struct Fetched {
  ReplicaId to;
  LogPosition previous;  // Position of the entry before the first of `entries`.
  // The entries directly after `previous`. Empty means that they are gone: send a snapshot.
  std::vector<Entry> entries;
};

enum class RoleName : std::uint8_t { kFollower, kPreCandidate, kCandidate, kLeader };

struct RoleChange {
  RoleName role = RoleName::kFollower;
  Term term;
  ReplicaId leader;  // 0: not known.
  friend bool operator==(const RoleChange&, const RoleChange&) = default;
};

enum class Apply : std::uint8_t { kNow, kLater, kOnly };

struct Ready {
  std::optional<RoleChange> role;  // The last change, if any.
  std::optional<Persist> persist;  // The messages inside wait until it is durable.
  std::vector<Message> messages;   // These may be sent at once, without waiting for `persist`.
  std::vector<Entry> committed;    // Entries of all kinds, already durable here. Apply in order.
  std::vector<ReadState> reads;
  std::vector<ReadToken> lost_reads;  // Reads pending when leadership ended: ask the new leader.
  std::vector<Fetch> fetches;
  // Replicas that need a snapshot. Send it, then call `Raft::snapshot_sent`.
  std::vector<ReplicaId> snapshots;
};

}  // namespace godwit::raft
