#include "broker/node/shards/workers/lent_turns.h"

#include <thread>

namespace godwit::node {

// A shard has two keys, because a job that saves takes much longer than one that only applies.
LentTurns::LentTurns(shard_server::ShardServer& server, const Clock& clock, Waker& waker)
    : server_(server),
      threads_({.name = "shard",
                .threads = server.workers().count(),
                .keys = 2 * server.shards().size(),
                .work = [&workers = server.workers()](
                            std::size_t thread,
                            std::size_t job) { return workers.work(thread, workers.jobs()[job]); },
                .clock = clock,
                .owner = waker}) {}

void LentTurns::begin(Instant now) {
  CHECK(!is_under_way());
  server_.begin_turn();
  jobs_.clear();
  for (const shard_server::Workers::Job& job : server_.workers().jobs()) {
    jobs_.push_back({2U * job.shard.value() + (job.saves ? 1U : 0U), job.home, job.saves});
  }
  hurry_at_ = now + kPatience;
  threads_.begin(jobs_);
}

bool LentTurns::take_back(Instant now) {
  if (threads_.is_done()) {
    hurry_at_ = kNever;
    return true;
  }
  if (now >= hurry_at_) {
    hurry_at_ = now + kPatience;
    threads_.hurry();
  }
  return false;
}

void LentTurns::await_workers() {
  while (!threads_.is_done()) {
    threads_.hurry();
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  hurry_at_ = kNever;
}

}  // namespace godwit::node
