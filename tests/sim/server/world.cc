#include "tests/sim/server/world.h"

#include <random>
#include <string>

#include "tests/testkit/cluster_traffic.h"
#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server::server_sim {
namespace {

constexpr int kSteps = 400;
constexpr std::size_t kClients = 4;

class World {
 public:
  explicit World(std::uint64_t seed)
      : random_(seed), cluster_(seed, draw_limits(seed), [this](const records::Answer& answer) {
          traffic_.hear(answer);
        }) {
    faults_ = {.frames_lost = one_in(2) ? below(10) : 0,
               .chunks_damaged = one_in(3) ? below(20) : 0,
               .delay_max = ServerCluster::kRound * static_cast<int>(below(5))};
    crashes_one_in_ = 20 + below(200);
    has_payloads_ = plays_at_scale(seed);
  }

  testkit::SeedOutcome run() {
    testkit::SeedOutcome outcome;
    cluster_.until([this] { return cluster_.agree(); });
    if (has_payloads_ && !cluster_.until([this] { return raise_level(); })) {
      outcome.violation = "the feature level never rises";
      return outcome;
    }
    cluster_.set_faults(faults_);
    for (int step = 0; step < kSteps && cluster_.problem().empty(); ++step) {
      this->step();
      ++outcome.steps;
    }
    cluster_.set_faults({});
    come_back();
    outcome.violation = judge();
    outcome.acknowledged = traffic_.acknowledged();
    return outcome;
  }

 private:
  std::size_t below(std::size_t count) { return random_() % count; }
  bool one_in(std::size_t count) { return below(count) == 0; }
  ServerLimits draw_limits(std::uint64_t seed) {
    ServerLimits limits = limits_of_seed(seed);
    limits.unwritten_time_max = std::chrono::milliseconds(1 + below(200));
    limits.snapshot_chunk_bytes = 1 + below(2000);
    return limits;
  }

  // Returns whether all nodes have the level. A node refuses it until it has heard from its peers.
  bool raise_level() {
    bool has_risen = true;
    for (std::size_t node = 0; node < kNodes; ++node) {
      ShardServer& server = cluster_.server(node);
      server.members().promise_level(membership::kNewestLevel);
      has_risen = has_risen && server.shards().identity().level == membership::kNewestLevel;
    }
    return has_risen;
  }

  std::string judge() {
    if (!cluster_.until([this] { return cluster_.agree(); })) {
      return cluster_.problem().empty() ? "they never agree" : cluster_.problem();
    }
    std::string difference = cluster_.compare_all();
    if (!difference.empty()) {
      return difference;
    }
    for (std::size_t node = 0; node < kNodes; ++node) {
      if (const std::string missing = traffic_.missing(cluster_.server(node)); !missing.empty()) {
        return "node " + std::to_string(node) + " lacks " + missing;
      }
    }
    return cluster_.problem();
  }

  void step() {
    if (one_in(crashes_one_in_)) {
      // A node may also fail while it is just coming back.
      come_back();
      go_away();
    } else if (away_ && one_in(30)) {
      come_back();
    }
    const ShardId shard(static_cast<std::uint16_t>(below(kShards)));
    ask(shard);
    if (has_payloads_ && one_in(4)) {
      traffic_.replace(cluster_, shard);
    }
    cluster_.round();
  }

  void ask(ShardId shard) {
    const std::size_t client = below(kClients);
    switch (below(12)) {
      case 0:
      case 1:
        return traffic_.open(cluster_, shard, client);
      case 2:
      case 3:
        return traffic_.subscribe(cluster_, shard, client, below(4));
      case 4:
        return traffic_.unsubscribe(cluster_, shard, client, below(4));
      case 5:
        return traffic_.end(cluster_, shard, client);
      default:
        for (std::size_t left = 1 + below(4); left > 0; --left) {
          traffic_.publish(cluster_, shard);
        }
    }
  }

  // Takes a node away by cutting its power or its network.
  void go_away() {
    away_ = below(kNodes);
    if (one_in(2)) {
      const std::size_t unsynced = cluster_.disk(*away_).store.unsynced();
      cluster_.crash(*away_, one_in(2) ? unsynced : below(unsynced + 1));
    } else {
      cluster_.cut_off(*away_, true);
    }
  }
  void come_back() {
    if (away_ && !cluster_.runs(*away_)) {
      cluster_.start(*away_);
    } else if (away_) {
      cluster_.cut_off(*away_, false);
    }
    away_.reset();
  }

  std::mt19937_64 random_;
  ClusterTraffic traffic_;
  ServerCluster cluster_;
  NetworkFaults faults_;
  bool has_payloads_ = false;
  std::size_t crashes_one_in_ = 1;
  std::optional<std::size_t> away_;
};

}  // namespace

testkit::SeedOutcome run_world(std::uint64_t seed) { return World(seed).run(); }

}  // namespace godwit::shard_server::server_sim
