#include "tests/sim/member/world.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <string>
#include <utility>

#include "cluster/replica/disk/rows.h"
#include "tests/sim/member/invariants.h"
#include "tests/sim/member/operator.h"
#include "tests/testkit/cluster_traffic.h"
#include "tests/testkit/describe_member.h"
#include "tests/testkit/server_cluster.h"

namespace godwit::member_sim {
namespace {

using shard_server::Disk;
using shard_server::kNodes;
using shard_server::kShards;
using shard_server::ServerCluster;

constexpr std::size_t kFoundingRoundsMax = 60;
constexpr int kRounds = 350;
constexpr std::size_t kClients = 3;
// The operator looks at the disks this often, and gives up after this many looks.
constexpr int kRoundsALook = 100;
constexpr int kLooksMax = 30;

class World {
 public:
  World(std::uint64_t seed, bool readable)
      : random_(seed),
        readable_(readable),
        founds_(seed % 2 == 0),
        cluster_(
            seed, draw_limits(seed),
            [this](const records::Answer& answer) { traffic_.hear(answer); }, founds_ ? 1 : 0),
        faults_{.frames_lost = one_in(2) ? below(10) : 0,
                .peer_batches_lost = one_in(2) ? below(10) : 0,
                .chunks_damaged = one_in(3) ? below(10) : 0,
                .delay_max = ServerCluster::kRound * static_cast<int>(below(4))},
        fault_one_in_(20 + below(100)),
        outdated_level_(membership::kChangesLevel +
                        static_cast<std::uint32_t>(
                            seed / 2 % (membership::kNewestLevel - membership::kChangesLevel))),
        level_requests_(static_cast<std::uint32_t>(seed / 8)) {}

  testkit::SeedOutcome run() {
    if (one_in(3)) {
      outdated_ = below(kNodes);
      restart(*outdated_);
    }
    if (founds_) {
      disturb_founding();
    }
    heal();
    subscribe_for_good();
    if (one_in(10)) {
      fall_behind();
    }
    cluster_.set_faults(faults_);
    for (int left = kRounds; left > 0 && is_well(); --left) {
      disturb();
      advance_upgrade();
      ask(ShardId(static_cast<std::uint16_t>(below(kShards))));
      round();
    }
    heal();
    judge();
    outcome_.acknowledged = traffic_.acknowledged();
    outcome_.simulated = ServerCluster::kRound * static_cast<int>(outcome_.steps);
    return outcome_;
  }

 private:
  std::size_t below(std::size_t count) { return random_() % count; }
  bool one_in(std::size_t count) { return below(count) == 0; }

  shard_server::ServerLimits draw_limits(std::uint64_t seed) {
    shard_server::ServerLimits limits = shard_server::limits_of_seed(seed);
    limits.unwritten_time_max = std::chrono::milliseconds(1 + below(200));
    limits.snapshot_chunk_bytes = 500 + below(5'000);
    return limits;
  }

  void say(std::size_t place, std::string_view what) const {
    if (readable_) {
      fmt::print("round {}: node {} {}\n", outcome_.steps, place, what);
    }
  }

  // Records the first violation; an empty text means none.
  void violate(const std::string& what) {
    if (outcome_.violation.empty()) {
      outcome_.violation = what;
    }
  }
  [[nodiscard]] bool is_well() const { return outcome_.violation.empty(); }

  void round() {
    cluster_.round();
    ++outcome_.steps;
    violate(cluster_.problem());
    violate(invariants_.look(cluster_));
  }

  // --- nodes -----------------------------------------------------------------------------------

  void stop(std::size_t place) {
    if (cluster_.runs(place)) {
      cluster_.crash(place, below(cluster_.disk(place).store.unsynced() + 1));
    }
  }

  void start(std::size_t place) {
    if (cluster_.runs(place)) {
      return;
    }
    const bool has_lost_writes = cluster_.disk(place).has_lost_writes;
    cluster_.disk(place).known_level =
        place == outdated_ ? outdated_level_ : membership::kNewestLevel;
    cluster_.start(place);
    invariants_.started(place);
    say(place, fmt::format("{} disk {}", cluster_.runs(place) ? "starts with" : "refuses",
                           cluster_.disk(place).serial));
    if (has_lost_writes && cluster_.runs(place) &&
        cluster_.server(place).shards().core(ShardId()).term() > raft::Term()) {
      violate("a replica takes part although its store has lost writes");
    }
    violate(invariants_.look(cluster_));
  }

  void restart(std::size_t place) {
    stop(place);
    start(place);
  }

  void mend() {
    cluster_.mend();
    for (std::size_t place = 0; place < kNodes; ++place) {
      cluster_.cut_off(place, false);
      start(place);
    }
  }

  // The operator asks for the level at any node and any time, also before the upgrade is complete.
  void advance_upgrade() {
    if (outdated_ && one_in(kRounds)) {
      say(*outdated_, "is upgraded");
      restart(*std::exchange(outdated_, std::nullopt));
    }
    if (const std::size_t place = below(kNodes); one_in(60) && cluster_.runs(place)) {
      // The requests take turns, so that rises to two levels overlap.
      const std::uint32_t level = membership::kNewestLevel - ++level_requests_ % 2;
      say(place, fmt::format("is asked to raise the level to {}", level));
      cluster_.server(place).members().promise_level(level);
    }
  }

  // --- faults that destroy nothing ---------------------------------------------------------------

  void change_disk(std::size_t place) {
    stop(place);
    if (one_in(2)) {
      operator_.mount_empty(place);
    } else {
      operator_.mount_former(place, random_());
    }
    start(place);
  }

  void interrupt(std::size_t place) {
    if (one_in(2)) {
      say(place, "loses power");
      stop(place);
    } else if (one_in(2)) {
      say(place, "is cut off");
      cluster_.cut_off(place, true);
    } else {
      say(place, "does not reach the next one");
      cluster_.cut(place, (place + 1) % kNodes);
    }
  }

  // Disks change at one place only: two empty nodes and a third that knows nothing may found anew.
  void disturb_founding() {
    cluster_.set_faults(faults_);
    const std::size_t unsteady = one_in(4) ? below(kNodes) : 0;
    for (std::size_t left = below(kFoundingRoundsMax); left > 0 && is_well(); --left) {
      // The moment after the founder's decision is the one in which most can go wrong.
      const bool has_decided =
          cluster_.runs(0) && cluster_.server(0).members().takes_part() && !invariants_.newest();
      if (one_in(has_decided ? 2 : 15)) {
        change_disk(unsteady);
      } else if (one_in(20)) {
        interrupt(below(kNodes));
      } else if (one_in(4)) {
        mend();
      }
      round();
    }
  }

  // One node is away for long. It returns when another one has started without its volume.
  void fall_behind() {
    const std::size_t away = 1 + below(2);
    stop(away);
    for (int left = kRounds; left > 0 && is_well(); --left) {
      ask(ShardId(static_cast<std::uint16_t>(below(kShards))));
      round();
    }
    stop(kNodes - away);
    operator_.mount_empty(kNodes - away);
    mend();
  }

  void disturb() {
    if (one_in(40)) {
      mend();
    }
    if (is_steady()) {
      if (one_in(40)) {
        copy_ = Copy{below(kNodes), {}};
        copy_->disk = cluster_.disk(copy_->place);
      } else if (one_in(fault_one_in_ / 2)) {
        harm();
      }
    }
    if (!one_in(fault_one_in_)) {
      return;
    }
    // One place keeps its disk. With three empty volumes, the nodes would found another cluster.
    if (const std::size_t place = below(kNodes); place != steady_place_ && one_in(2)) {
      change_disk(place);
    } else {
      interrupt(place);
    }
  }

  // --- faults that destroy a copy of the data ----------------------------------------------------

  // Returns whether the cluster is whole, and no change of it is under way.
  [[nodiscard]] bool is_steady() {
    if (!cluster_.is_whole()) {
      return false;
    }
    const raft::LogIndex last = log_of(0, membership::kMetaGroup).last().index;
    for (std::size_t place = 0; place < kNodes; ++place) {
      const raft::Log& log = log_of(place, membership::kMetaGroup);
      shard_server::ShardServer& server = cluster_.server(place);
      const bool is_rising = server.shards().identity().level < server.members().level_to_mark();
      if (log.last().index != last || log.applied() != last || is_rising) {
        return false;
      }
    }
    return true;
  }

  [[nodiscard]] const raft::Log& log_of(std::size_t place, raft::GroupId group) {
    return cluster_.server(place).shards().driver().find(group)->log();
  }

  void harm() {
    const bool has_copy = copy_ && copy_->disk.id() == cluster_.disk(copy_->place).id();
    if (has_copy && one_in(2)) {
      return one_in(2) ? restore_old_copy() : lose_writes();
    }
    const std::size_t place = below(kNodes);
    steady_place_ = (place + 1 + below(kNodes - 1)) % kNodes;
    stop(place);
    if (one_in(2)) {
      say(place, "loses its disk");
      operator_.destroy(place);
    } else {
      damage(place);
    }
    if (!one_in(4)) {
      start(place);
    }
  }

  void damage(std::size_t place) {
    Disk& disk = cluster_.disk(place);
    disk.may_be_damaged = true;
    for (std::size_t left = 1 + below(2); left > 0; --left) {
      const raft::GroupId group(static_cast<std::uint32_t>(below(kShards + 1)));
      say(place, fmt::format("has a damaged replica of group {}", group.value()));
      if (one_in(2)) {
        disk.markers.write(std::array{storage::Marker{group.value(), {}}}, storage::Sync::kYes);
        continue;
      }
      storage::Batch batch;
      batch.put(storage::Table::kNode,
                one_in(2) ? replica::state_key(group) : replica::replica_key(group), as_bytes("?"));
      disk.store.write(batch, storage::Sync::kYes);
    }
  }

  void roll_back() {
    stop(copy_->place);
    cluster_.disk(copy_->place) = copy_->disk;
    steady_place_ = (copy_->place + 1) % kNodes;
  }

  void lose_writes() {
    say(copy_->place, "loses synced writes");
    roll_back();
    cluster_.disk(copy_->place).has_lost_writes = true;
    cluster_.disk(copy_->place).may_be_damaged = true;
    start(copy_->place);
  }

  // Nothing tells a node that its store is an old copy, so it may vote with what it has. That is
  // safe only while both other nodes have everything, and no other fault comes.
  void restore_old_copy() {
    heal();
    say(copy_->place, "is restored from an old copy");
    if (copy_->disk.id() == cluster_.disk(copy_->place).id()) {
      roll_back();
      cluster_.disk(copy_->place).may_be_damaged = true;
      heal();
    }
    cluster_.set_faults(faults_);
  }

  // --- clients ---------------------------------------------------------------------------------

  void subscribe_for_good() {
    for (const bool is_open : {false, true}) {
      for (std::uint16_t shard = 0; shard < kShards; ++shard) {
        is_open ? traffic_.subscribe(cluster_, ShardId(shard), kClients, kLastingFilter)
                : traffic_.open(cluster_, ShardId(shard), kClients);
      }
      for (int left = 6; left > 0; --left) {
        round();
      }
    }
  }

  void ask(ShardId shard) {
    const std::size_t client = below(kClients);
    switch (below(16)) {
      case 0:
        return traffic_.open(cluster_, shard, client);
      case 1:
        return traffic_.subscribe(cluster_, shard, client, below(4));
      case 2:
        return traffic_.unsubscribe(cluster_, shard, client, below(4));
      default:
        return one_in(3) ? traffic_.publish(cluster_, shard) : void();
    }
  }

  // --- the end ---------------------------------------------------------------------------------

  void heal() {
    cluster_.set_faults({});
    mend();
    for (int look = 0; look < kLooksMax && is_well(); ++look) {
      for (std::size_t place = 0; place < kNodes; ++place) {
        // A lone founder gets some time to find its second member.
        const membership::State* state = invariants_.newest();
        if ((state != nullptr || look > 0) && !operator_.has_right_disk(place, state)) {
          stop(place);
          operator_.mount_right_disk(place, state);
          start(place);
        }
      }
      for (int left = kRoundsALook; left > 0 && is_well(); --left) {
        round();
        if (is_steady() && cluster_.agree()) {
          return;
        }
      }
    }
    violate("the cluster never becomes whole");
    for (std::size_t place = 0; place < kNodes; ++place) {
      say(place, cluster_.runs(place) ? describe_member(cluster_.server(place)) : "is down");
    }
  }

  void judge() {
    if (!is_well()) {
      return;
    }
    violate(cluster_.compare_all());
    for (std::size_t place = 0; place < kNodes && is_well(); ++place) {
      if (const std::string missing = traffic_.missing(cluster_.server(place)); !missing.empty()) {
        violate(fmt::format("node {} lacks {}", place, missing));
      }
    }
    // Whatever was damaged is gone, so a start must not find any of it.
    for (std::size_t place = 0; place < kNodes && is_well(); ++place) {
      stop(place);
      cluster_.disk(place).may_be_damaged = false;
      start(place);
      violate(cluster_.problem());
    }
  }

  struct Copy {
    std::size_t place = 0;
    Disk disk;
  };

  std::mt19937_64 random_;
  const bool readable_;
  const bool founds_;
  shard_server::ClusterTraffic traffic_;
  ServerCluster cluster_;
  const shard_server::NetworkFaults faults_;
  const std::size_t fault_one_in_;
  const std::uint32_t outdated_level_;
  std::uint32_t level_requests_;
  Operator operator_{cluster_};
  Invariants invariants_;
  std::optional<Copy> copy_;
  std::optional<std::size_t> outdated_;  // The program at this place does not know the last level.
  std::size_t steady_place_ = 0;         // No fault touches the disk at this place.
  testkit::SeedOutcome outcome_;
};

}  // namespace

testkit::SeedOutcome run_world(std::uint64_t seed, bool readable) {
  return World(seed, readable).run();
}

}  // namespace godwit::member_sim
