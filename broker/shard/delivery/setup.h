// The settings of a shard. They are plain values that never change.
#pragma once

#include <cstdint>

#include "broker/shard/state/bodies.h"
#include "broker/shard/state/sessions.h"

namespace godwit::shard {

// A leader may assign this many epochs by itself between two entries (P-12).
inline constexpr std::uint64_t kEpochsAnEntry = std::uint64_t{1} << 20U;

struct ShardSetup {
  ShardId shard;
  std::uint32_t generation = 0;  // Generation of the state (P-15).
  HashKey hash_key;              // Hash key of this process.
  // In a cluster the shard reports RetainedStored events, and groups know their members.
  bool is_clustered = false;
  std::uint16_t shard_count = 1;  // Number of shards in the cluster.
  BodyLimits bodies;
  // These limits bound the work that one entry does in addition to its commands: the number of
  // messages of ended sessions that it releases, and the number of sessions that it expires. The
  // next entry continues the work.
  std::size_t take_back_max = 4096;
  std::size_t expire_max = 256;
  // A single node reports the stubs of retained messages with at least such a payload.
  std::size_t stub_bytes_min = SIZE_MAX;
};

}  // namespace godwit::shard
