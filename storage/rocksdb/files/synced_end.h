// Records how far the rows were on disk at some time. RocksDB does not know that: it cannot
// distinguish an unfinished write from a lost write.
#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "storage/marker_store.h"

namespace godwit::storage::rocks {

// The synced end is stored in this slot of the markers. The other slots belong to the store's
// owner.
inline constexpr std::uint32_t kSyncedEndSlot = kMarkerSlots - 1;

// An old value stays true; a newer value covers more writes.
struct SyncedEnd {
  std::uint64_t log_number = 0;  // The write-ahead log that was being written.
  std::uint64_t log_bytes = 0;   // The size of that log at the time.
  std::uint64_t changes = 0;     // Number of changes ever made to this store.
  friend bool operator==(const SyncedEnd&, const SyncedEnd&) = default;
};

[[nodiscard]] Bytes encode(const SyncedEnd& end);
// Returns nothing if the bytes are not an encoded SyncedEnd.
[[nodiscard]] std::optional<SyncedEnd> decode_synced_end(ByteView bytes);

}  // namespace godwit::storage::rocks
