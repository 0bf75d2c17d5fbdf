// LentTurns runs the turns of a shard server that has workers. It gives their jobs to threads, and
// returns while these work, so that the first I/O thread goes on serving its clients.
//
// NodeShards owns it, and the first I/O thread uses it.
#pragma once

#include <vector>

#include "broker/node/shards/workers/worker_threads.h"
#include "broker/shard_server/shard_turn.h"

namespace godwit::node {

class LentTurns {
 public:
  // All arguments outlive the object. `waker` wakes the first I/O thread.
  LentTurns(shard_server::ShardServer& server, const Clock& clock, Waker& waker);

  // Begins a turn. Nobody may use the shard server until `take_back` has returned true.
  void begin(Instant now);
  [[nodiscard]] bool is_under_way() const { return hurry_at_ != kNever; }
  // Returns true if the workers have finished. The caller then ends the turn (ShardTurn::end).
  [[nodiscard]] bool take_back(Instant now);
  // Returns when `take_back` is due, unless the waker rings earlier.
  [[nodiscard]] Instant next_deadline() const { return hurry_at_; }
  // Blocks until the workers have finished, and then acts as `take_back`.
  void await_workers();

 private:
  static constexpr Duration kPatience = std::chrono::milliseconds(20);

  shard_server::ShardServer& server_;
  std::vector<WorkerThreads::Job> jobs_;
  Instant hurry_at_ = kNever;
  WorkerThreads threads_;
};

}  // namespace godwit::node
