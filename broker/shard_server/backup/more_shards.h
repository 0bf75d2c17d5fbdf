// `multiply_shards` gives a store that has just been restored a multiple of its shards
// (docs/internals/backup.md). It first delivers what is on its way between the shards.
//
// The function is pure, and any one thread may use it. After an error the store is of no use.
#pragma once

#include "base/encoding/siphash.h"
#include "broker/shard_server/backup/backup_format.h"
#include "storage/marker_store.h"
#include "storage/store.h"

namespace godwit::shard_server {

// Call it after BackupIntake::finish. `count` is a larger multiple of the header's number.
[[nodiscard]] Result<void> multiply_shards(storage::Store& rows, storage::MarkerStore& markers,
                                           const BackupHeader& header, std::uint16_t count,
                                           const HashKey& hash_key);

}  // namespace godwit::shard_server
