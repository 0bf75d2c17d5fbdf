// RouteSources feeds the fronts from the replicas, and changes their source when a replica comes,
// goes or is replaced. In a spread cluster the fronts follow a replica while it votes, and the
// shard's outline at all other times (docs/internals/outlines.md).
//
// Leases and reads rely on what the fronts have. So a new source takes over only at an entry that
// the former one had reached (P-1, P-10), and the fronts keep their copy until then.
//
// Owned by ShardStorage, used on the shard server's thread. Pure.
#pragma once

#include <utility>
#include <vector>

#include "broker/shard_server/server/local_shards.h"

namespace godwit::shard_server {

class RouteSources {
 public:
  explicit RouteSources(LocalShards& shards) : shards_(shards) {}

  // Passes the effects of an applied entry on to the fronts.
  void feed_fronts(LocalShard& local, Answers& answers);
  // Notes what the fronts hold of a state that is about to be replaced.
  void keep_copy(LocalShard& local, raft::LogIndex until);
  // Brings the fronts up to date, unless the copy that they keep is still newer than the replica.
  void end_kept_copy(LocalShard& local, Answers& answers);

  // Changes the source of each shard whose replica has got or lost its vote, or is behind in an
  // outage.
  void follow_votes(Answers& answers);
  // These two do nothing if that is the source already.
  void use_outline(LocalShard& local, Answers& answers);
  void use_replica(LocalShard& local, Answers& answers);
  // Returns the shards whose source has changed since the last call.
  [[nodiscard]] std::vector<ShardId> take_changed() { return std::exchange(changed_, {}); }

 private:
  LocalShards& shards_;
  std::vector<ShardId> changed_;
};

}  // namespace godwit::shard_server
