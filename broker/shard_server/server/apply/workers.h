// Workers lends shards to other threads for a part of a turn (docs/internals/workers.md).
//
//   exchange:  lend ──► one job a shard ·············· collect ──► fronts, nodes, disk
//   workers:                 └──► apply, save ──► handover ──┘
//
// A job touches only its shard and its worker. So any worker may do any job, and in any order.
//
// Owned by the shard server. Between `lend` and `collect`, several threads may call `work` at once,
// each for another worker. Pure.
#pragma once

#include <memory>
#include <vector>

#include "broker/shard_server/server/apply/raft_events.h"

namespace godwit::shard_server {

class Workers {
 public:
  // These are the roles of the exchange.
  struct Needs {
    LocalShards& shards;
    PeerSessions& sessions;
    ShardStorage& storage;
    LaneExchange& lanes;
    MembershipDriver& members;
    RaftEvents& events;
    const Applier& applier;
  };

  struct Job {
    ShardId shard;
    std::uint16_t home = 0;  // This worker is the most likely to have the shard in its cache.
    bool applies = false;
    bool saves = false;
  };

  Workers(const Needs& needs, MetricSheet& metrics);
  ~Workers();

  // Returns 0 if the shard server does all work itself. There are never any jobs then.
  [[nodiscard]] std::size_t count() const { return all_.size(); }

  // Makes the jobs of a turn. A worker stops applying entries when it has spent `apply_time`.
  void lend(Duration apply_time);
  // The jobs that have waited longest come first.
  [[nodiscard]] const std::vector<Job>& jobs() const { return jobs_; }
  // Returns false if committed entries are left for the next turn.
  bool work(std::size_t worker, const Job& job);
  void do_all_here();
  // Takes the shards back, and passes the results on. Returns false if there were no jobs.
  bool collect();

 private:
  class Worker;

  void choose_homes();
  void pass_on_answers(Worker& worker);

  Needs needs_;
  std::vector<std::unique_ptr<Worker>> all_;
  std::vector<Job> jobs_;
  std::vector<std::uint16_t> homes_;  // By shard.
  Duration apply_time_{};
};

}  // namespace godwit::shard_server
