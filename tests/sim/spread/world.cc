#include "tests/sim/spread/world.h"

#include <algorithm>
#include <map>

#include "tests/sim/spread/stage.h"

namespace godwit::spread_sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t kPlaces = 7;
constexpr int kChanges = 3;
constexpr std::uint64_t kFaultsPerChangeMax = 8;

class World {
 public:
  World(std::uint64_t seed, bool readable)
      : chance_(~seed),
        has_faults_(seed % 4 != 1),
        spares_fault_(seed % 4 != 2),
        stage_({.seed = seed,
                .readable = readable,
                .places = kPlaces,
                .shards = static_cast<std::uint16_t>(2 + below(5)),
                .zones = chance_.one_in(3) ? 2 + below(2) : 0}) {
    stage_.before_round = [this] { disturb(); };
    stage_.before_creation = [this](std::size_t place) { strike_at_write(place); };
  }

  testkit::SeedOutcome run() {
    turn_over();
    for (int left = kChanges; left > 0 && stage_.is_well(); --left) {
      begin_faults();
      change();
      heal();
    }
    return stage_.finish();
  }

 private:
  std::size_t below(std::size_t count) { return chance_.below(count); }
  // Returns at most `count` of the places.
  Places some_of(Places places, std::size_t count) {
    while (places.size() > count) {
      places.erase(places.begin() + static_cast<std::ptrdiff_t>(below(places.size())));
    }
    return places;
  }
  [[nodiscard]] Places members() const {
    return stage_.places_where(
        [&](std::size_t place) { return stage_.member_at(place) != nullptr; });
  }
  // The first seed always stays, because new nodes ask the seeds.
  [[nodiscard]] Places removable() const {
    Places places = members();
    std::erase(places, std::size_t{0});
    return places;
  }

  // --- faults ----------------------------------------------------------------------------------

  void begin_faults() {
    stage_.is_planned = !has_faults_;
    if (has_faults_) {
      faults_left_ = 1 + below(kFaultsPerChangeMax);
      strikes_drop_ = spares_fault_;
      cluster_.set_faults({.frames_lost = chance_.one_in(3) ? below(5) : 0,
                           .peer_batches_lost = chance_.one_in(3) ? below(3) : 0,
                           .delay_max = milliseconds(20 * below(3))});
    }
  }

  // A fault may last so long that the node's copies are made anew.
  void end_fault_later(std::size_t place) {
    --faults_left_;
    back_at_[place] = cluster_.now() + milliseconds(below(chance_.one_in(8) ? 14'000 : 3'000));
  }

  void strike(std::size_t place) {
    if (!cluster_.runs(place)) {
      return;
    }
    end_fault_later(place);
    if (chance_.one_in(4)) {
      stage_.say(place, "is cut off");
      cluster_.cut_off(place, true);
    } else if (chance_.one_in(4)) {
      stage_.say(place, "has a disk that hangs");
      cluster_.hang_disk(place, true);
    } else {
      stage_.kill(place);
    }
  }

  // Each step of a move is a state, which every node writes. The power fails before that write,
  // between its rows and its markers, or right after it.
  void strike_at_write(std::size_t place) {
    const replica::Creation& creation = *cluster_.kit(place).creation();
    const bool is_party = !creation.replicas.empty() || !creation.dropped.empty();
    if (!creation.dropped.empty() && std::exchange(strikes_drop_, false)) {
      ++faults_left_;
    } else if (faults_left_ == 0 || !chance_.one_in(is_party ? 4 : 20)) {
      return;
    }
    if (chance_.one_in(3)) {
      return strike(place);
    }
    if (chance_.one_in(2)) {
      stage_.say(place, "writes rows without their markers");
      cluster_.kit(place).cycle_without_markers(cluster_.disk(place));
    } else {
      cluster_.kit(place).cycle();
    }
    end_fault_later(place);
    stage_.kill(place);
  }

  void disturb() {
    for (const auto& [place, due] : std::exchange(back_at_, {})) {
      if (cluster_.now() < due) {
        back_at_[place] = due;
        continue;
      }
      stage_.say(place, "is back");
      cluster_.cut_off(place, false);
      cluster_.hang_disk(place, false);
      stage_.start(place);
    }
    const auto moves = [](const raft::Configuration& one) { return !one.learners().empty(); };
    if (faults_left_ == 0 || !chance_.one_in(40) ||
        std::ranges::none_of(stage_.state().placement, moves)) {
      return;
    }
    if (!chance_.one_in(8)) {
      return strike(below(kPlaces));
    }
    for (const std::size_t place : stage_.running()) {
      stage_.kill(place);
      back_at_[place] = cluster_.now() + milliseconds(below(1'000));
    }
    --faults_left_;
  }

  void heal() {
    const Instant calm = cluster_.now() + seconds(10);
    stage_.await("the faults never end", [&] { return cluster_.now() > calm || stage_.rests(); });
    faults_left_ = 0;
    strikes_drop_ = false;
    cluster_.set_faults({});
    stage_.await("the faults never end", [&] { return back_at_.empty(); });
    stage_.await_rest();
  }

  // --- changes ---------------------------------------------------------------------------------

  // A cluster of three to five nodes is asked to spread, or gets a sixth node.
  void turn_over() {
    grow(below(3));
    stage_.await("the nodes do not become ready", [&] { return cluster_.is_whole(); });
    begin_faults();
    if (chance_.one_in(3)) {
      grow(membership::kEverywhereNodesMax + 1 - members().size());
    } else {
      stage_.spread();
    }
    heal();
  }

  void change() {
    const std::size_t spare = members().size() - membership::kVoters;
    const bool has_room = members().size() < kPlaces;
    const std::size_t kind = below(8);
    if (kind == 0) {
      stage_.is_planned = false;
      stage_.start_empty(some_of(removable(), 1).front());
    } else if (kind == 1 && has_room) {
      fill_receiver();
    } else if (kind == 2 && spare > 0) {
      lose_for_long(some_of(removable(), 1).front());
    } else if (spare == 0 || (kind <= 4 && has_room)) {
      const Places added = grow(1 + below(3));
      if (chance_.one_in(2)) {  // Shards return to their nodes, or turn back on their way.
        stage_.pass(milliseconds(2'500 + below(2'500)));
        stage_.retire(added);
      }
    } else {
      stage_.retire(some_of(removable(), std::min(spare, 1 + below(3))));
    }
  }

  Places grow(std::size_t count) {
    const auto is_free = [&](std::size_t place) { return stage_.member_at(place) == nullptr; };
    Places added = some_of(stage_.places_where(is_free), count);
    std::ranges::for_each(added, [&](std::size_t place) { stage_.start_empty(place); });
    stage_.await("a node is not admitted", [&] { return std::ranges::none_of(added, is_free); });
    return added;
  }

  // The disk of a new node is full before it gets anything, or while its first replicas arrive.
  void fill_receiver() {
    const std::size_t faults = std::exchange(faults_left_, 0);
    strikes_drop_ = false;
    const std::size_t place = grow(1).front();
    const bool is_early = chance_.one_in(2);
    stage_.pass(is_early ? Duration()
                         : membership::Membership::kRingPause + milliseconds(below(400)));
    stage_.say(place, "has a full disk");
    cluster_.server(place).set_load({.lacks_space = true});
    stage_.pass(seconds(6));
    if (is_early && cluster_.metric(place, "godwit_shards") > 0) {
      stage_.violate("a node with a full disk has got a shard");
    }
    cluster_.server(place).set_load({});
    faults_left_ = faults;
  }

  // The copies of a dead node are made anew. It returns during that or afterwards, or is removed.
  void lose_for_long(std::size_t place) {
    stage_.is_planned = false;
    const NodeId node = stage_.member_at(place)->id;
    stage_.kill(place);
    stage_.await("a dead node stays in the ring", [&] { return !stage_.state().is_in_ring(node); });
    if (chance_.one_in(3)) {
      stage_.pass(milliseconds(below(5'000)));
      return stage_.start(place);
    }
    heal();
    begin_faults();
    stage_.is_planned = false;
    chance_.one_in(3) ? stage_.retire({place}) : stage_.start(place);
  }

  sim::Chance chance_;
  const bool has_faults_;
  const bool spares_fault_;  // Drops come last, so each change keeps a fault for its first one.
  Stage stage_;
  shard_server::ServerCluster& cluster_ = stage_.cluster();
  std::size_t faults_left_ = 0;
  bool strikes_drop_ = false;
  std::map<std::size_t, Instant> back_at_;  // The fault at each of these places ends then.
};

}  // namespace

testkit::SeedOutcome run_world(std::uint64_t seed, bool readable) {
  return World(seed, readable).run();
}

}  // namespace godwit::spread_sim
