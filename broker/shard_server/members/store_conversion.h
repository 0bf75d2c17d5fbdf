// Converts the store of a single node into that of a cluster's first node, and back
// (docs/internals/membership.md). An entry has other effects in a cluster than on a single node, so
// no log may be replayed in the other mode. A conversion therefore applies all logs, changes the
// states (broker/shard/maintenance/change_mode.h) and removes the logs. It writes all that with the
// membership record in one synced batch, so a crash leaves the store wholly in one mode.
//
// The function is pure. Only the thread that starts the node calls it, before the store is read.
#pragma once

#include <cstddef>

#include "base/result.h"
#include "broker/shard/maintenance/change_mode.h"
#include "storage/marker_store.h"
#include "storage/store.h"

namespace godwit::shard_server {

struct Conversion {
  shard::ModeChange change;
  HashKey hash_key;                      // The hash key of this process.
  std::size_t row_bytes_max = SIZE_MAX;  // A larger row could not be sent to another node.
  // The store comes from a backup and has the mode of `change` already. Its shared groups stay as
  // they are, and its packet ids are released.
  bool is_restored = false;
};

enum class StoreMode : std::uint8_t {
  kOther,       // The store is new or damaged, or other nodes rely on it.
  kAlone,       // A single node has used it last.
  kOnlyMember,  // It belongs to a cluster that has no other member, or is not founded yet.
};
[[nodiscard]] StoreMode mode_of(const storage::Reader& rows, const storage::MarkerStore& markers,
                                std::uint16_t shard_count);

// The store must have the mode kAlone or kOnlyMember, whichever the conversion begins with. After
// an error it still has that mode. The error is a sentence for the operator.
[[nodiscard]] Result<void> convert_store(storage::Store& rows, storage::MarkerStore& markers,
                                         const Conversion& conversion);

}  // namespace godwit::shard_server
