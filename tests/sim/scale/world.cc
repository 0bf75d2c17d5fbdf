#include "tests/sim/scale/world.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include "broker/shard_server/members/store_conversion.h"
#include "tests/sim/scale/invariants.h"
#include "tests/testkit/cluster_traffic.h"
#include "tests/testkit/describe_member.h"

namespace godwit::scale_sim {
namespace {

using shard_server::address_at;
using shard_server::Disk;
using shard_server::kPlacesMax;
using shard_server::kShards;
using shard_server::ServerCluster;
using std::chrono::seconds;
using Places = std::vector<std::size_t>;

constexpr int kChanges = 6;
constexpr Duration kPatience = seconds(60);
// In a planned change, no shard lacks a leader for as long as an election timeout takes.
constexpr Duration kLeaderlessMax = std::chrono::milliseconds(500);
constexpr Duration kStoppingMax = seconds(5);

class World {
 public:
  World(std::uint64_t seed, bool readable)
      : random_(seed),
        readable_(readable),
        has_faults_(seed % 2 == 0),
        may_spread_(seed % 5 < 2),
        cluster_(
            seed, shard_server::limits_of_seed(seed),
            [this](const records::Answer& answer) { traffic_.hear(answer); },
            Disk{.serial = 1,
                 .known_level = may_spread_ ? membership::kNewestLevel : membership::kChangesLevel},
            kPlacesMax) {
    const bool has_zones = one_in(3);
    for (std::size_t place = 0; place < kPlacesMax && has_zones; ++place) {
      cluster_.disk(place).zone = std::string(1, static_cast<char>('x' + below(3)));
      if (cluster_.runs(place)) {
        kill(place);
        start(place);
      }
    }
  }

  testkit::SeedOutcome run() {
    heal();
    for (int left = kChanges; left > 0 && is_well(); --left) {
      has_faults_ ? change_under_faults() : change_as_planned();
    }
    heal();
    if (is_well()) {
      violate(cluster_.compare_all());
    }
    for (const std::size_t place : is_well() ? running() : Places()) {
      if (const std::string missing = traffic_.missing(cluster_.server(place)); !missing.empty()) {
        violate(fmt::format("node {} lacks {}", place, missing));
      }
    }
    for (const std::size_t place : is_well() ? Places() : running()) {
      say(place, describe_member(cluster_.server(place)));
    }
    outcome_.acknowledged = traffic_.acknowledged();
    outcome_.simulated = ServerCluster::kRound * static_cast<int>(outcome_.steps);
    return outcome_;
  }

 private:
  std::size_t below(std::size_t count) { return random_() % count; }
  bool one_in(std::size_t count) { return below(count) == 0; }
  std::size_t any_of(const Places& places) { return places.at(below(places.size())); }

  void say(std::size_t place, std::string_view what) const {
    if (readable_) {
      fmt::print("round {}: node {} {}\n", outcome_.steps, place, what);
    }
  }
  // Records the first violation; an empty text means none.
  void violate(const std::string& what) {
    outcome_.violation = is_well() ? what : outcome_.violation;
  }
  [[nodiscard]] bool is_well() const { return outcome_.violation.empty(); }

  // --- time ------------------------------------------------------------------------------------

  void round() {
    if (one_in(3)) {
      traffic_.publish(cluster_, ShardId(static_cast<std::uint16_t>(below(kShards))));
    }
    cluster_.round();
    ++outcome_.steps;
    violate(cluster_.problem());
    violate(invariants_.look(cluster_));
    for (std::size_t seed = 0; seed < membership::kSeeds; ++seed) {
      has_state_.at(seed) |= cluster_.runs(seed) && cluster_.server(seed).members().takes_part();
    }
    for (std::uint16_t shard = 0; shard < kShards; ++shard) {
      Instant& led = led_at_.at(shard);
      led = !is_planned_ || cluster_.leader(ShardId(shard)) ? cluster_.now() : led;
      violate(cluster_.now() - led > kLeaderlessMax ? "a planned change has cost a leader" : "");
    }
  }

  // `fault` is called after each round and returns what is still wrong; empty means nothing.
  void await(Duration patience, const std::function<std::string()>& fault) {
    const Instant deadline = cluster_.now() + patience;
    for (std::string left = "?"; !left.empty() && is_well();) {
      round();
      left = fault();
      violate(cluster_.now() > deadline ? left : "");
    }
  }

  // Waits until the nodes that run are ready, and share the votes as they should.
  void await_rest() {
    await(kPatience, [&]() -> std::string {
      const Places places = running();
      const auto stops = [&](std::size_t place) { return cluster_.stops(place); };
      if (places.empty() || std::ranges::any_of(places, stops) || !cluster_.is_whole() ||
          std::ranges::any_of(invariants_.newest()->nodes, &membership::Node::is_retiring)) {
        return "the cluster never comes to rest";
      }
      return invariants_.look_at_rest(cluster_, places);
    });
  }

  // --- nodes -----------------------------------------------------------------------------------

  [[nodiscard]] Places places_where(const std::function<bool(std::size_t)>& holds) const {
    Places places;
    for (std::size_t place = 0; place < kPlacesMax; ++place) {
      if (holds(place)) {
        places.push_back(place);
      }
    }
    return places;
  }
  [[nodiscard]] Places running() const {
    return places_where([&](std::size_t place) { return cluster_.runs(place); });
  }
  [[nodiscard]] const membership::Node* member_at(std::size_t place) const {
    return invariants_.newest()->find(address_at(place));
  }

  void kill(std::size_t place) {
    if (cluster_.runs(place)) {
      say(place, "is killed");
      cluster_.crash(place, below(cluster_.disk(place).store.unsynced() + 1));
    }
  }

  void start(std::size_t place) {
    if (!cluster_.runs(place)) {
      say(place, "starts");
      cluster_.start(place);
    }
  }

  void start_empty(std::size_t place) {
    kill(place);
    say(place, "gets an empty disk");
    static_cast<void>(cluster_.swap_disk(place));
    has_state_.at(place) = false;
    start(place);
  }

  void ask_to_remove(std::size_t place, std::size_t asked, bool to_one) {
    say(place, fmt::format("is to be removed, says node {}{}", asked, to_one ? ", to one" : ""));
    if (to_one) {
      invariants_.allow_fewer_than_three();
    }
    cluster_.server(asked).members().ask_for({member_at(place)->id, to_one});
  }

  // An operator starts every member, and ends each node that the cluster does not want.
  void heal() {
    cluster_.set_faults({});
    cluster_.mend();
    for (std::size_t place = 0; place < kPlacesMax; ++place) {
      cluster_.cut_off(place, false);
    }
    await(kPatience, [&] { return invariants_.newest() != nullptr ? "" : "nobody founds"; });
    // A request for a removal may still take effect during this time.
    const Instant calm = asked_at_ + membership::Membership::kRemovalPatience + seconds(1);
    await(2 * kPatience, [&]() -> std::string {
      const bool is_mended = places_where([&](std::size_t place) { return !mend(place); }).empty();
      return is_mended && cluster_.now() > calm && !running().empty() && cluster_.is_whole() &&
                     invariants_.look_at_rest(cluster_, running()).empty()
                 ? ""
                 : "the cluster never becomes whole";
    });
    await_rest();
  }

  // Returns whether the place is as it should be.
  bool mend(std::size_t place) {
    const membership::Node* member = member_at(place);
    if (member == nullptr) {
      kill(place);
      return true;
    }
    // A node that retires ends by itself, and is started again as by a supervisor.
    if (!cluster_.runs(place) && (!member->is_retiring || one_in(100))) {
      start(place);
    }
    return cluster_.runs(place) && !cluster_.stops(place) && !member->is_retiring;
  }

  // --- one change at a time, and no fault --------------------------------------------------------

  void change_as_planned() {
    const Places places = running();
    const Places free = places_where([&](std::size_t place) { return !cluster_.runs(place); });
    is_planned_ = true;
    if (places.size() == 1 && one_in(2)) {
      run_alone(places.front());
    } else if (places.size() == 1 ||
               (places.size() < membership::kEverywhereNodesMax && one_in(2))) {
      start_empty(any_of(free));
    } else if (places.size() == membership::kEverywhereNodesMax && !may_spread_ && one_in(4)) {
      try_sixth(free.front());
    } else if (places.size() > membership::kVoters && !one_in(3)) {
      one_in(3) ? lose_for_long(any_of(places)) : stop_some(places);
    } else {
      remove(any_of(places), any_of(places));
    }
    await_rest();
    is_planned_ = false;
  }

  void try_sixth(std::size_t place) {
    start_empty(place);
    await(seconds(10), [&] {
      const auto& wait = cluster_.server(place).members().wait();
      return wait && wait->obstacle == membership::Obstacle::kFull ? "" : "the sixth is not told";
    });
    kill(place);
  }

  void stop_some(Places places) {
    std::ranges::shuffle(places, random_);
    places.resize(1 + below(places.size() - membership::kVoters));
    for (const std::size_t place : places) {
      say(place, "is asked to stop");
      cluster_.stop(place);
      for (std::size_t left = below(4); left > 0; --left) {
        round();
      }
    }
    await(kStoppingMax, [&]() -> std::string {
      const auto has_ended = [&](std::size_t place) { return !cluster_.runs(place); };
      for (const std::size_t place : places) {
        const bool votes = invariants_.votes_of(member_at(place)->id) > 0;
        violate(has_ended(place) && votes ? "a node has taken its votes with it" : "");
      }
      return std::ranges::all_of(places, has_ended) ? "" : "a node does not stop in time";
    });
    await_rest();
    std::ranges::for_each(places, [&](std::size_t place) { start(place); });
  }

  void lose_for_long(std::size_t place) {
    is_planned_ = false;
    kill(place);
    await_rest();
    one_in(2) ? start(place) : start_empty(place);
  }

  // The leader has to refuse what the node that was asked has not checked.
  void remove(std::size_t place, std::size_t asked) {
    const bool to_one = !one_in(4);
    const auto is_other_seed = [&](std::size_t other) {
      return other != place && other < membership::kSeeds && cluster_.runs(other);
    };
    const bool is_allowed =
        (to_one || running().size() > membership::kVoters) && !places_where(is_other_seed).empty();
    ask_to_remove(place, asked, to_one);
    const Instant given_up = cluster_.now() + membership::Membership::kRemovalPatience;
    await(kPatience, [&]() -> std::string {
      const bool is_gone = member_at(place) == nullptr;
      violate(is_gone && !is_allowed ? "a removal was not refused" : "");
      return (is_allowed ? is_gone : cluster_.now() > given_up) ? "" : "a removal never ends";
    });
  }

  // The last node runs without a cluster, and then founds a new one with its data.
  void run_alone(std::size_t place) {
    is_planned_ = false;
    kill(place);
    Disk& disk = cluster_.disk(place);
    const auto convert = [&](bool to_cluster) {
      say(place, to_cluster ? "is converted for a cluster" : "is converted to run alone");
      const auto done = shard_server::convert_store(
          disk.store, disk.markers, {.change = {.to_cluster = to_cluster, .shard_count = kShards}});
      violate(done ? "" : done.error().text);
      disk.store.lose_power(0);
      disk.markers.lose_power();
    };
    convert(false);
    const std::vector<NodeId> seeds = std::exchange(disk.members, {NodeId(1)});
    const NodeId own = std::exchange(disk.node, NodeId(1));
    {
      shard_server::NodeKit alone(disk, static_cast<std::uint8_t>(128 + below(100)),
                                  cluster_.now());
      alone.settle();
      violate(alone.problem() + alone.server().shards().failure());
    }
    disk.members = seeds;
    disk.node = own;
    convert(true);
    invariants_ = Invariants();
    invariants_.allow_fewer_than_three();
    for (std::size_t seed = 0; seed < membership::kSeeds; ++seed) {
      seed == place ? start(seed) : start_empty(seed);
    }
    await(kPatience, [&] { return invariants_.newest() != nullptr ? "" : "nobody founds"; });
  }

  // --- changes that overlap with each other and with faults
  // ---------------------------------------

  void change_under_faults() {
    if (one_in(3)) {
      heal();
      // No other copy is in doubt now, so one may be destroyed.
      if (is_well() && running().size() >= membership::kVoters && one_in(2)) {
        start_empty(any_of(running()));
      }
    }
    cluster_.set_faults({.frames_lost = one_in(2) ? below(10) : 0,
                         .peer_batches_lost = one_in(2) ? below(10) : 0,
                         .delay_max = ServerCluster::kRound * static_cast<int>(below(4))});
    for (std::size_t left = 40 + below(200); left > 0 && is_well(); --left) {
      if (one_in(20)) {
        act(below(may_spread_ ? membership::kEverywhereNodesMax : kPlacesMax));
      } else if (one_in(60)) {
        disturb(below(kPlacesMax));
      }
      round();
    }
  }

  // Three seeds with empty directories found a second cluster (docs/internals/membership.md). So
  // the operator starts a seed that is no member only while another one has the cluster's state.
  [[nodiscard]] bool may_start(std::size_t place) const {
    const auto keeps_state = [&](std::size_t other) {
      return has_state_.at(other) && member_at(other) != nullptr;
    };
    return place >= membership::kSeeds || member_at(place) != nullptr ||
           !places_where(keeps_state).empty();
  }

  void act(std::size_t place) {
    const Places askable = places_where([&](std::size_t one) {
      return cluster_.runs(one) && cluster_.server(one).members().takes_part();
    });
    if (!cluster_.runs(place)) {
      if (may_start(place)) {
        member_at(place) != nullptr || one_in(3) ? start(place) : start_empty(place);
      }
    } else if (one_in(2)) {
      say(place, "is asked to stop");
      cluster_.stop(place);
    } else if (member_at(place) != nullptr && !askable.empty() && one_in(2)) {
      ask_to_remove(place, any_of(askable), one_in(2));
      asked_at_ = cluster_.now();
    }
  }

  void disturb(std::size_t place) {
    if (one_in(2)) {
      kill(place);
    } else if (one_in(2)) {
      const bool is_cut_off = one_in(2);
      say(place, is_cut_off ? "is cut off" : "is not cut off");
      cluster_.cut_off(place, is_cut_off);
    } else {
      say(place, "does not reach the next one");
      cluster_.cut(place, (place + 1) % kPlacesMax);
    }
  }

  std::mt19937_64 random_;
  const bool readable_;
  const bool has_faults_;
  const bool may_spread_;  // A sixth node would spread the cluster, so none starts.
  shard_server::ClusterTraffic traffic_;
  ServerCluster cluster_;
  Invariants invariants_;
  bool is_planned_ = false;
  std::array<bool, kPlacesMax> has_state_{};  // Only seeds are tracked.
  std::array<Instant, kShards> led_at_{};
  Instant asked_at_{};  // The time of the last request for a removal under faults.
  testkit::SeedOutcome outcome_;
};

}  // namespace

testkit::SeedOutcome run_world(std::uint64_t seed, bool readable) {
  return World(seed, readable).run();
}

}  // namespace godwit::scale_sim
