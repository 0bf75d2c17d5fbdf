// Lets a shard of a single node go on without entries that it may have acknowledged.
//
// The function is pure, and needs a store that nothing else uses.
#pragma once

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "cluster/replica/disk/recovery.h"

namespace godwit::shard_server {

struct LossOfShard {
  ShardId shard;
  std::uint16_t shard_count = 1;
  HashKey hash_key;  // The hash key of this process.
};

// If the shard has queues of connectors, its log gets an entry that removes their names.
void accept_loss_of(const LossOfShard& loss, replica::Recovery recovery, storage::Store& rows,
                    storage::MarkerStore& markers);

}  // namespace godwit::shard_server
