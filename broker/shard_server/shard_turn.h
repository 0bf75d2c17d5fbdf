// Runs the turns of the thread that has a node's shards. A node and the simulators use this class.
//
// The caller hands the shard server what has arrived and calls `run`. The results leave in the
// order of their urgency: the disk and the other nodes get theirs first, because a commit and a
// leader's term depend on them, and the fronts get their answers last.
//
// Thread: the shard server's, except for `late_from`. Pure.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/routing/process_routes.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

// This port takes the output of a turn. Its functions do not block.
class TurnOutput {
 public:
  virtual ~TurnOutput() = default;
  virtual void write(std::vector<replica::CommitWork> work) = 0;
  // The reads go back to StoredValues::finish.
  virtual void read(std::vector<RowRead> reads) = 0;
  virtual void send(ToPeers to_peers) = 0;
  // Moves the answers out of `answers`. The front receives them in the order of the calls.
  virtual void answer(ThreadIndex front, std::vector<Answer>& answers) = 0;
};

class ShardTurn {
 public:
  // Another thread looks at `late_from` this often.
  static constexpr Duration kWatchInterval = std::chrono::milliseconds(100);

  // The shard server and the output must outlive this object.
  ShardTurn(ShardServer& server, TurnOutput& output, std::uint16_t front_count);

  // Returns the routes to shards and other nodes, which all fronts read.
  [[nodiscard]] routing::ProcessRoutes& routes() const { return *routes_; }
  // Applies the routes and sweeps among the answers to `routes`, except for the routes of shared
  // groups. Only the first front keeps its copy of these answers. `run` does this before any front
  // gets an answer, and so must a caller that takes answers from the shard server itself.
  void apply_routes(Answers& answers);

  // The caller has handed something to the shard server.
  void note_input() { due_ = Instant::min(); }
  [[nodiscard]] bool is_due(Instant now) const { return now >= due_ || server_->has_work(); }
  // Returns when the next turn is due, unless input arrives earlier.
  [[nodiscard]] Instant next_deadline() const { return due_; }
  // Runs one turn. A shard server that has failed produces no output (ShardServer::failure).
  void run();
  // Ends a turn that ShardServer::begin_turn has begun, once the jobs of the workers are done.
  void end();

  // If no turn has ended by this instant, the thread is so busy that its heartbeats or replies are
  // overdue. Another thread then tells every node, this one too (ShardServer::delayed). Thread:
  // any.
  [[nodiscard]] Instant late_from() const { return late_from_.load(std::memory_order_relaxed); }

 private:
  void answer_fronts(Answers answers);
  void post_answers();

  ShardServer* server_;
  TurnOutput* output_;
  std::unique_ptr<routing::ProcessRoutes> routes_;
  Instant due_ = Instant::min();
  std::atomic<Instant> late_from_ = kNever;
  std::vector<std::vector<Answer>> answers_;  // Answers to send, indexed by front.
};

}  // namespace godwit::shard_server
