#include "tests/sim/spread/stage.h"

#include <fmt/format.h>

#include <algorithm>

#include "tests/testkit/describe_member.h"

namespace godwit::spread_sim {
namespace {

constexpr Duration kAwaitedMax = std::chrono::minutes(2);
constexpr Duration kRecopyAfter = std::chrono::seconds(8);
// In a planned change, no shard lacks a leader for as long as an election timeout takes.
constexpr Duration kLeaderlessMax = std::chrono::milliseconds(500);

}  // namespace

Stage::Stage(const Setup& setup)
    : setup_(setup),
      chance_(setup.seed),
      cluster_(
          setup.seed, shard_server::limits_of_seed(setup.seed),
          [this](const records::Answer& answer) { traffic_.hear(answer); },
          shard_server::Disk{.serial = 1, .shards = setup.shards, .recopy_after = kRecopyAfter},
          setup.places),
      led_at_(setup.shards) {
  for (std::size_t place = 0; place < setup.places && setup.zones > 0; ++place) {
    cluster_.disk(place).zone = std::to_string(place % setup.zones);
    if (cluster_.runs(place)) {
      kill(place);
      start(place);
    }
  }
  cluster_.before_creation([this](std::size_t place) {
    violate(invariants_.look());  // The hook may leave a write half done, which is not judged.
    violate(invariants_.look_at_drops(place));
    before_creation(place);
  });
  await("nobody founds", [&] { return cluster_.is_whole(); });
}

// --- time ----------------------------------------------------------------------------------------

void Stage::round() {
  before_round();
  make_traffic();
  cluster_.round();
  ++outcome_.steps;
  violate(cluster_.problem());
  violate(invariants_.look());
  look_at_service();
  say_state();
}

void Stage::make_traffic() {
  const ShardId shard(static_cast<std::uint16_t>(chance_.below(setup_.shards)));
  const std::size_t client = chance_.below(2);
  if (chance_.one_in(4)) {
    traffic_.publish(cluster_, shard);
  } else if (chance_.one_in(40)) {
    traffic_.replace(cluster_, shard);
  } else if (chance_.one_in(40)) {
    traffic_.open(cluster_, shard, client);
  } else if (chance_.one_in(40)) {
    traffic_.subscribe(cluster_, shard, client, chance_.below(4));
  }
}

void Stage::look_at_service() {
  for (std::uint16_t shard = 0; shard < setup_.shards; ++shard) {
    Instant& led = led_at_[shard];
    led = !is_planned || cluster_.leader(ShardId(shard)) ? cluster_.now() : led;
    if (cluster_.now() - led > kLeaderlessMax) {
      violate(fmt::format("a planned change has cost shard {} its leader", shard));
    }
  }
  for (std::size_t place = 0; place < setup_.places; ++place) {
    const bool serves = is_planned && cluster_.runs(place) && !cluster_.stops(place);
    const bool is_ready = serves && cluster_.server(place).is_ready();
    if (std::exchange(was_ready_.at(place), is_ready) && serves && !is_ready) {
      violate(fmt::format("a planned change has made node {} unready", place));
    }
  }
}

void Stage::pass(Duration time) {
  for (const Instant end = cluster_.now() + time; cluster_.now() < end && is_well();) {
    round();
  }
}

void Stage::await(std::string_view what, const std::function<bool()>& holds) {
  for (const Instant end = cluster_.now() + kAwaitedMax; is_well() && !holds(); round()) {
    violate(cluster_.now() > end ? what : "");
  }
}

bool Stage::rests() {
  const Places places = running();
  const auto is_at_rest = [&](std::size_t place) {
    return member_at(place) != nullptr && state().is_in_ring(member_at(place)->id) &&
           rests_spread(cluster_.server(place));
  };
  return !places.empty() && places.size() == state().ring.size() &&
         std::ranges::none_of(state().nodes, &membership::Node::is_retiring) &&
         std::ranges::all_of(places, is_at_rest) && cluster_.is_whole();
}

void Stage::await_rest() {
  await("the cluster never comes to rest", [&] { return rests(); });
  for (std::size_t group = 1; group < state().placement.size(); ++group) {
    const raft::Configuration& target = state().placement[group];
    if (target.voters().size() != membership::kVoters || !target.learners().empty()) {
      violate(fmt::format("group {} rests with {} copies", group, target.members().size()));
    }
  }
}

testkit::SeedOutcome Stage::finish() {
  if (is_well()) {
    violate(cluster_.compare_all());
  }
  for (const std::size_t place : is_well() ? running() : Places()) {
    if (const std::string missing = traffic_.missing(cluster_.server(place)); !missing.empty()) {
      violate(fmt::format("node {} lacks {}", place, missing));
    }
  }
  outcome_.acknowledged = traffic_.acknowledged();
  outcome_.simulated = shard_server::ServerCluster::kRound * static_cast<int>(outcome_.steps);
  return outcome_;
}

// --- nodes ---------------------------------------------------------------------------------------

void Stage::start(std::size_t place) {
  if (cluster_.runs(place)) {
    return;
  }
  say(place, "starts");
  cluster_.start(place);
  if (cluster_.runs(place)) {
    violate(invariants_.look_at_start(place));
  }
}

void Stage::start_empty(std::size_t place) {
  kill(place);
  say(place, "gets an empty disk");
  static_cast<void>(cluster_.swap_disk(place));
  start(place);
}

void Stage::kill(std::size_t place) {
  if (cluster_.runs(place)) {
    violate(invariants_.look());
    say(place, "is killed");
    cluster_.crash(place, chance_.below(cluster_.disk(place).store.unsynced() + 1));
  }
}

void Stage::ask(std::string_view what,
                const std::function<void(shard_server::MembershipDriver&)>& request,
                const std::function<bool()>& is_done) {
  await(what, [&] {
    const std::size_t place = chance_.below(setup_.places);
    if (chance_.one_in(10) && cluster_.runs(place) &&
        cluster_.server(place).members().takes_part()) {
      request(cluster_.server(place).members());
    }
    return is_done();
  });
}

void Stage::spread() {
  ask("the cluster does not spread", &shard_server::MembershipDriver::ask_for_spread,
      [&] { return state().is_spread(); });
}

void Stage::retire(const Places& places) {
  const auto stays = [&](std::size_t place) {
    return member_at(place) != nullptr && !member_at(place)->is_retiring;
  };
  const auto request = [&](shard_server::MembershipDriver& members) {
    for (const std::size_t place : places) {
      if (stays(place)) {
        say(place, "is to be removed");
        members.ask_for({member_at(place)->id});
      }
    }
  };
  ask("a removal does not begin", request, [&] { return std::ranges::none_of(places, stays); });
}

Places Stage::places_where(const std::function<bool(std::size_t)>& holds) const {
  Places places;
  for (std::size_t place = 0; place < setup_.places; ++place) {
    if (holds(place)) {
      places.push_back(place);
    }
  }
  return places;
}

Places Stage::running() const {
  return places_where([&](std::size_t place) { return cluster_.runs(place); });
}

const membership::Node* Stage::member_at(std::size_t place) const {
  return state().find(shard_server::address_at(place));
}

// --- words ---------------------------------------------------------------------------------------

void Stage::say(std::size_t place, std::string_view what) const {
  if (setup_.readable && is_well()) {
    fmt::print("round {}: node {} {}\n", outcome_.steps, place, what);
  }
}

void Stage::say_state() {
  if (!setup_.readable || std::exchange(said_version_, state().version) == state().version) {
    return;
  }
  fmt::print("round {}: state {} has the ring", outcome_.steps, state().version);
  for (const NodeId node : state().ring) {
    fmt::print(" {}", node.value());
  }
  for (const raft::Configuration& target : state().placement) {
    fmt::print(" |");
    for (const raft::Member& member : target.members()) {
      fmt::print(" {}{}", member.node.value(), target.is_voter(member.replica) ? "" : "*");
    }
  }
  fmt::print("\n");
}

void Stage::violate(std::string_view what) {
  if (what.empty() || !is_well()) {
    return;
  }
  for (const std::size_t place : running()) {
    say(place, describe_member(cluster_.server(place)));
  }
  outcome_.violation = what;
}

}  // namespace godwit::spread_sim
