// A Stage is a cluster under traffic, with what an operator can do to it. It checks the invariants
// after every round, and keeps the first violation. Waits return at once after that.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/chance.h"
#include "tests/sim/spread/invariants.h"
#include "tests/testkit/cluster_traffic.h"
#include "tests/testkit/seeds.h"

namespace godwit::spread_sim {

using Places = std::vector<std::size_t>;

class Stage {
 public:
  struct Setup {
    std::uint64_t seed = 1;
    bool readable = false;
    std::size_t places = 0;
    std::uint16_t shards = 0;
    std::size_t zones = 0;  // The places have so many zones in turn; 0 means none.
  };
  // Three nodes found a cluster, which is not spread yet.
  explicit Stage(const Setup& setup);

  void round();
  void pass(Duration time);
  // Runs rounds until the condition holds. After two minutes `what` is the violation.
  void await(std::string_view what, const std::function<bool()>& holds);
  // Returns whether the nodes that run are the ring, are ready, and have nothing to move.
  [[nodiscard]] bool rests();
  void await_rest();
  // Compares the copies with each other and with what was acknowledged. The cluster must rest.
  [[nodiscard]] testkit::SeedOutcome finish();

  void start(std::size_t place);
  void start_empty(std::size_t place);
  // The node loses power.
  void kill(std::size_t place);
  // These two ask again and again, until a state says so.
  void spread();
  void retire(const Places& places);

  [[nodiscard]] Places places_where(const std::function<bool(std::size_t)>& holds) const;
  [[nodiscard]] Places running() const;
  [[nodiscard]] const membership::Node* member_at(std::size_t place) const;
  [[nodiscard]] const membership::State& state() const { return invariants_.newest(); }
  [[nodiscard]] std::size_t replicas_made() const { return invariants_.replicas_made(); }
  [[nodiscard]] shard_server::ServerCluster& cluster() { return cluster_; }

  void say(std::size_t place, std::string_view what) const;
  // An empty text means no violation.
  void violate(std::string_view what);
  [[nodiscard]] bool is_well() const { return outcome_.violation.empty(); }

  // While this is set, every shard has to keep a leader, and a node that is ready has to stay so.
  bool is_planned = false;
  std::function<void()> before_round = [] {};
  std::function<void(std::size_t place)> before_creation = [](std::size_t /*place*/) {};

 private:
  void make_traffic();
  void look_at_service();
  void say_state();
  void ask(std::string_view what,
           const std::function<void(shard_server::MembershipDriver&)>& request,
           const std::function<bool()>& is_done);

  const Setup setup_;
  sim::Chance chance_;
  shard_server::ClusterTraffic traffic_;
  shard_server::ServerCluster cluster_;
  Invariants invariants_{cluster_};
  std::vector<Instant> led_at_;  // By shard.
  std::array<bool, shard_server::kAddresses> was_ready_{};
  std::uint64_t said_version_ = 0;
  testkit::SeedOutcome outcome_;
};

}  // namespace godwit::spread_sim
