#include "tests/sim/spread/tour.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "tests/sim/spread/stage.h"

namespace godwit::spread_sim {
namespace {

constexpr std::size_t kRaftPartnersMax = 6;
constexpr double kMovedFactorMax = 2;

// Returns the smallest share that an even placement gives to the nodes that come or go.
std::size_t least_moves(std::size_t replicas, std::size_t from, std::size_t to) {
  const auto [few, many] = std::minmax(from, to);
  return replicas - few * (replicas / many) - std::min(few, replicas % many);
}

void resize(Stage& stage, std::size_t from, std::size_t to) {
  for (std::size_t place = from; place < to; ++place) {
    stage.start_empty(place);
  }
  stage.retire(stage.places_where([&](std::size_t place) { return place >= to && place < from; }));
  stage.await_rest();
}

// Returns the highest number of nodes to which any node sends Raft messages within a second.
std::size_t count_partners(Stage& stage) {
  std::size_t most = 0;
  for (const int milliseconds : {200, 1'000}) {  // The first count has the end of the moves.
    stage.pass(std::chrono::milliseconds(milliseconds));
    most = 0;
    for (const std::size_t place : stage.running()) {
      most = std::max(most, stage.cluster().network().take_raft_partners(place).size());
    }
  }
  return most;
}

void try_one_too_many(Stage& stage) {
  const std::size_t place = membership::kNodesMax;
  stage.start_empty(place);
  stage.await("the node that is one too many is not told", [&] {
    const auto& wait = stage.cluster().server(place).members().wait();
    return wait && wait->obstacle == membership::Obstacle::kRingFull;
  });
  stage.violate(stage.member_at(place) != nullptr ? "a node too many is admitted" : "");
  stage.kill(place);
}

}  // namespace

bool run_tour(std::uint16_t shards, std::span<const std::size_t> sizes) {
  Stage stage({.places = shard_server::kAddresses, .shards = shards});
  stage.is_planned = true;
  stage.spread();
  stage.await_rest();
  const std::size_t founded = stage.replicas_made();
  std::size_t least_in_all = 0;
  for (const std::size_t to : sizes) {
    const std::size_t from = stage.running().size();
    const std::size_t made = stage.replicas_made();
    resize(stage, from, to);
    const std::size_t least = least_moves(membership::kVoters * shards, from, to);
    least_in_all += least;
    const std::size_t partners = count_partners(stage);
    stage.violate(partners > kRaftPartnersMax ? "a node has too many Raft partners" : "");
    fmt::print("{} -> {} nodes: {} replicas moved, the least is {}; at most {} Raft partners\n",
               from, to, stage.replicas_made() - made, least, partners);
    std::fflush(stdout);
    if (to == membership::kNodesMax) {
      try_one_too_many(stage);
    }
    if (!stage.is_well()) {
      break;
    }
  }
  const double factor = static_cast<double>(stage.replicas_made() - founded) /
                        std::max(static_cast<double>(least_in_all), 1.0);
  stage.violate(factor > kMovedFactorMax ? "too many replicas have moved" : "");
  const testkit::SeedOutcome outcome = stage.finish();
  fmt::print(
      "{} shards, {} simulated seconds, {:.2f} times the least moved, {} messages acknowledged: "
      "{}\n",
      shards, outcome.simulated / std::chrono::seconds(1), factor, outcome.acknowledged,
      stage.is_well() ? "none lost" : "FAILED: " + outcome.violation);
  return stage.is_well();
}

}  // namespace godwit::spread_sim
