#include "tests/sim/cluster/invariants/processes.h"

#include <algorithm>
#include <bit>

#include "tests/testkit/server_cluster.h"

namespace godwit::cluster_sim {

namespace {

constexpr Duration kLeaderlessMax = std::chrono::milliseconds(700);  // An election takes longer.
constexpr Duration kPlannedStopMax = std::chrono::seconds(5);

// The disk may have a newer record than the process.
std::string look_at_remains(const shard_server::Disk& disk) {
  const auto record =
      shard_server::read_record(disk.store, shard_server::shape_of(membership::kSeeds, disk.shards))
          .value();
  for (std::uint32_t group = 0; record && group <= disk.shards; ++group) {
    if (shard_server::is_elsewhere(*record, raft::GroupId(group)) &&
        has_remains(disk, raft::GroupId(group))) {
      return fmt::format("it has kept something of group {}", group);
    }
  }
  return {};
}

// An outline whose loads break off for longer than any lease gives its former routes up.
bool relies_on_routes(const Machine& machine, ShardId shard) {
  const auto& known = machine.shards().known().at(shard);
  return !known.follows_outline() || known.outline().is_whole() ||
         machine.server().leases().may_skip(shard, machine.shards().now());
}

// A front that has the lease accepts a publish, and would have to close its client.
std::string look_at_down_shards(const Machine& machine) {
  for (const shard_server::KnownShard& known : machine.shards().known()) {
    if (known.client().is_down() &&
        machine.server().leases().may_own(known.id(), machine.shards().now())) {
      return fmt::format("shard {} is down in spite of a lease", known.id().value());
    }
  }
  return {};
}

}  // namespace

Bits routes_for(const Machine& machine, std::string_view topic) {
  std::vector<routing::Destination> all;
  machine.kit().routes().lookup(ThreadIndex(0), TenantId(), mqtt::TopicName::from_checked(topic),
                                all);
  Bits shards = 0;
  for (const routing::Destination& one : all) {
    shards |= one.kind == routing::Destination::Kind::kShard ? bit(one.shard().value()) : 0;
  }
  return shards;
}

std::string ProcessInvariants::look_at_start(const Machine& machine) {
  seen_.at(machine.place) = {.is_new_and_full =
                                 machine.full > 0 && !progress_.contains(machine.disk.id()) &&
                                 members_.newest() != nullptr && members_.newest()->is_spread() &&
                                 members_.member_at(machine.place) == nullptr};
  const auto had = progress_.find(machine.disk.id());
  if (had == progress_.end() || machine.disk.may_be_damaged) {
    return {};
  }
  return machine.kit().at_start() < had->second ? "its store looks like an old copy"
                                                : look_at_remains(machine.disk);
}

std::string ProcessInvariants::look(const Machine& machine) {
  Seen& seen = seen_.at(machine.place);
  for (const auto& [node, member] : machine.server().peers().gossip().members()) {
    if (std::exchange(seen.gossip[node], member.status.version) > member.status.version) {
      return fmt::format("its gossip about the member {} has gone back", node.value());
    }
  }
  const shard_server::ServerIdentity& self = machine.shards().identity();
  if (is_edge(self.node) && edges_.emplace(self.node, self.process).first->second != self.process) {
    return fmt::format("two processes have had the id {}", self.node.value());
  }
  // A route that any other topic has too comes from a wildcard, whose subscriber may leave.
  const Bits routes = routes_for(machine, "lasting");
  if (const Bits own = routes == 0 ? 0 : routes & ~routes_for(machine, "other"); own != 0) {
    seen.route_to = ShardId(static_cast<std::uint16_t>(std::countr_zero(own)));
  } else if (routes == 0 && seen.route_to && relies_on_routes(machine, *seen.route_to)) {
    return "its fronts have lost a route";
  }
  return look_at_down_shards(machine) +
         (machine.takes_part() ? look_at_level(machine) + look_at_spread(machine) : "");
}

std::string ProcessInvariants::look_at_level(const Machine& machine) {
  const std::uint32_t level = machine.shards().identity().level;
  if (level <= membership::kChangesLevel) {
    return {};
  }
  for (const Machine& other : brokers_) {
    if (other.disk.known_level < level && other.runs() &&
        members_.member_at(other.place) != nullptr) {
      return "the level has risen beside an outdated member";
    }
  }
  return machine.disk.level < level ? "its store lacks the mark of its level" : "";
}

std::string ProcessInvariants::look_at_spread(const Machine& machine) {
  const membership::Record& record = machine.record();
  if (!record.state->is_spread()) {
    return {};
  }
  shard_server::StoredProgress& had = progress_[machine.disk.id()];
  had = std::max(had, shard_server::progress_of(record, machine.shards().driver()));
  if (machine.server().members().has_retired() && record.state->replicas_of(record.node) > 0) {
    return "it has retired with replicas";
  }
  bool& is_new_and_full = seen_.at(machine.place).is_new_and_full;
  is_new_and_full = is_new_and_full && machine.full > 0;
  if (is_new_and_full && machine.node->metric("godwit_shards") > 0) {
    return "it has got a shard although its disk is full";
  }
  const std::uint64_t version = record.state->version;
  return std::exchange(seen_.at(machine.place).version, version) != version
             ? look_at_remains(machine.disk)
             : "";
}

std::string ProcessInvariants::look_at_planned_exit(const Machine& machine) const {
  const membership::State* state = members_.newest();
  if (!machine.stops_since || !machine.takes_part() || state == nullptr || state->is_spread() ||
      std::ranges::count_if(brokers_, &Machine::is_ready) < 3) {
    return {};
  }
  if (history_.now >
      *machine.stops_since + kPlannedStopMax * (history_.plan.line.has("tight") ? 2 : 1)) {
    return "it does not stop in time";
  }
  return members_.votes_of(machine.record().node) > 0 ? "it has taken its votes with it" : "";
}

std::string ProcessInvariants::look_at_service(bool is_planned) {
  for (std::uint16_t shard = 0; shard < history_.plan.shards; ++shard) {
    if (!is_planned || brokers_.leader_of(shard_server::group_of(ShardId(shard))) != nullptr) {
      led_at_[shard] = history_.now;
    } else if (history_.now > led_at_[shard] + kLeaderlessMax) {
      return fmt::format("a planned change has cost shard {} its leader", shard);
    }
  }
  for (const Machine& machine : brokers_) {
    const bool serves = is_planned && machine.listens() && machine.shards().identity().is_spread;
    if (std::exchange(seen_.at(machine.place).is_ready, serves && machine.is_ready()) && serves &&
        !machine.is_ready()) {
      return fmt::format("a planned change has made node {} unready", machine.place);
    }
  }
  return {};
}

}  // namespace godwit::cluster_sim
