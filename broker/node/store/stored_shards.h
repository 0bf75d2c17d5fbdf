// Reads the shards in the store of a node, for a start and for `godwit recover`.
//
// The number of shards has its own row, which is written with the shards and never changed. The row
// is in the table `node` under the key 'N': format u8 = 1, number u16, checksum.
//
// Thread: any thread that may read the store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "cluster/replica/disk/recovery.h"
#include "storage/batch.h"
#include "storage/marker_store.h"
#include "storage/reader.h"

namespace godwit::node {

void put_shard_count(std::uint16_t count, storage::Batch& batch);
// Returns nothing if no shard was ever created here: the store has no trace of one.
[[nodiscard]] Result<std::optional<std::uint16_t>, storage::StorageError> read_shard_count(
    const storage::Reader& rows, const storage::MarkerStore& markers);

struct StoredShard {
  ShardId shard;
  // This is empty if the data that the replica needs to start cannot be read.
  std::optional<replica::Recovery> recovery;
  // This tells the user why the shard may lack acknowledged data; empty means nothing is missing.
  std::string missing;
};

// Returns the shards in the order of their ids.
[[nodiscard]] std::vector<StoredShard> read_shards(const storage::Reader& rows,
                                                   const storage::MarkerStore& markers,
                                                   std::uint16_t count);

}  // namespace godwit::node
