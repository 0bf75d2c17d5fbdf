// StoredProgress says how far the store of a node has come. It never falls, so a store that starts
// with less than its node has once reported is an older copy (transport/progress_ledger.h).
//
// A node of a spread cluster drops replicas, and their entries with them. It does so in the write
// that stores a newer state. So entries are compared only under the same version of the state.
//
// The functions are pure.
#pragma once

#include <compare>
#include <cstdint>
#include <span>

#include "broker/shard_server/members/stored_member.h"
#include "cluster/replica/driver.h"

namespace godwit::shard_server {

struct StoredProgress {
  std::uint64_t version = 0;  // That of the stored state if it is spread, and otherwise 0.
  std::uint64_t entries = 0;  // The sum of the log indexes of the shards that are here.
  friend auto operator<=>(const StoredProgress&, const StoredProgress&) = default;  // NOLINT(*ptr)
};

// Returns what a start has found. A replica that is being renewed has fewer entries than the node
// once had, and yet is no old copy. `entries` is then higher than any count.
[[nodiscard]] StoredProgress progress_at_start(const membership::Record& record,
                                               std::span<const FoundReplica> replicas);
// Counts the entries that are committed and synced.
[[nodiscard]] StoredProgress progress_of(const membership::Record& record,
                                         const replica::Driver& driver);

}  // namespace godwit::shard_server
