// A name belongs to the shard `hash % count` (P-17). With a multiple of that count, each new shard
// therefore gets its rows from one former shard, and keeps that shard's numbers for sessions,
// blocks and wills. No process may run the shard meanwhile.
//
// The function is pure.
#pragma once

#include <cstdint>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "base/result.h"
#include "storage/store.h"

namespace godwit::shard {

struct Split {
  HashKey placement_key;
  std::uint16_t former_count = 1;
  std::uint16_t count = 1;
};

inline constexpr std::uint32_t kSplitGeneration = 1;

// Replaces generation 0 of the shard by kSplitGeneration of its parts. No shard may have an
// attachment or a message in an outbox, because all lanes begin anew.
[[nodiscard]] Result<void> split_shard(storage::Store& rows, ShardId shard, const Split& split);

}  // namespace godwit::shard
