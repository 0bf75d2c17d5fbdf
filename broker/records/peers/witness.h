// The messages by which a node goes on relying on the routes of a shard without a leader (P-1).
// broker/shard_server/common/witnesses.h explains them.
#pragma once

#include <cstdint>
#include <vector>

#include "base/ids.h"

namespace godwit::records {

// Asks a witness for the writer's route epochs, and to vouch for the routes of `shards`.
struct WitnessQuery {
  std::uint64_t number = 0;  // 0 means no query.
  std::vector<ShardId> shards = {};
};

struct WitnessReply {
  std::uint64_t number = 0;
  std::vector<std::uint64_t> epochs = {};  // By shard.
};

// A shard's leader asks a witness to raise the route epoch of `node`. The witness sends the same
// back when all that it has vouched for under the former epoch has expired.
struct Revocation {
  ShardId shard;
  NodeId node;
  std::uint64_t number = 0;
  bool is_done = false;
};

}  // namespace godwit::records
