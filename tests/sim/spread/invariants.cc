#include "tests/sim/spread/invariants.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::spread_sim {

const membership::Record& Invariants::record_at(std::size_t place) const {
  return cluster_.server(place).members().membership().record();
}

std::string Invariants::look() {
  std::string found;
  for (const auto look_at : {&Invariants::look_at_replicas, &Invariants::look_at_record}) {
    for (std::size_t place = 0; place < shard_server::kAddresses && found.empty(); ++place) {
      if (cluster_.runs(place) && cluster_.server(place).members().takes_part()) {
        found = (this->*look_at)(place);
      }
    }
  }
  return found;
}

std::string Invariants::look_at_replicas(std::size_t place) {
  for (const replica::NewReplica& one : cluster_.kit(place).take_created()) {
    replicas_made_ += one.group == membership::kMetaGroup ? 0 : 1;
    if (!made_.emplace(one.group, one.replica).second) {
      return fmt::format("node {} makes a replica of group {} under a used id", place,
                         one.group.value());
    }
  }
  const replica::Driver& driver = cluster_.server(place).shards().driver();
  for (std::uint32_t group = 0; group <= cluster_.disk(place).shards; ++group) {
    const replica::Group* one = driver.find_group(raft::GroupId(group));
    if (one == nullptr) {
      continue;
    }
    const raft::Configuration& configuration = one->applied_configuration();
    if (Committed& committed = groups_[one->id]; one->applied() > committed.index) {
      committed = {one->applied(), configuration};
    }
    if (auto& all = applied_[{one->id, one->replica}];
        all.empty() || all.back() != configuration.voters()) {
      all.push_back(configuration.voters());
    }
  }
  shard_server::StoredProgress& had = progress_[cluster_.disk(place).id()];
  had = std::max(had, shard_server::progress_of(record_at(place), driver));
  return {};
}

std::string Invariants::look_at_record(std::size_t place) {
  const membership::Record& record = record_at(place);
  const membership::State& state = *record.state;
  if (cluster_.server(place).members().has_retired() && state.replicas_of(record.node) > 0) {
    return fmt::format("node {} has retired with replicas", place);
  }
  if (std::exchange(versions_.at(place), state.version) == state.version) {
    return {};
  }
  const auto [known, is_new] = states_.try_emplace(state.version, state);
  if (known->second != state) {
    return fmt::format("there are two states of version {}", state.version);
  }
  if (std::ranges::count(state.nodes, false, &membership::Node::is_retiring) < 3) {
    return "fewer than three nodes stay";
  }
  const membership::State& former = std::prev(known)->second;
  const bool is_step = is_new && former.is_spread() && former.version + 1 == state.version;
  return (is_step ? look_at_step(former, state) : "") + look_at_remains(place);
}

std::string Invariants::look_at_step(const membership::State& former,
                                     const membership::State& next) {
  for (std::uint32_t number = 1; number < next.placement.size(); ++number) {
    const raft::GroupId group(number);
    const std::vector<raft::Member>& voters = next.placement[number].voters();
    const auto is_spent = [&](const raft::Member& learner) {
      const auto names_it = [&](const auto& list) { return std::ranges::count(list, learner) > 0; };
      return next.is_in_ring(learner.node) &&
             next.replica_on(group, learner.node) == raft::ReplicaId() &&
             std::ranges::any_of(applied_[{group, learner.replica}], names_it);
    };
    const auto has_settled = [&](const raft::Member& voter) {
      return std::ranges::count(applied_[{group, voter.replica}], voters) > 0;
    };
    if (std::ranges::any_of(former.placement[number].learners(), is_spent) &&
        !std::ranges::all_of(voters, has_settled)) {
      return fmt::format("state {} drops a copy of group {} before three others have settled",
                         next.version, number);
    }
  }
  return {};
}

std::string Invariants::look_at_drops(std::size_t place) {
  const membership::Record& record = record_at(place);
  for (const raft::GroupId group : cluster_.kit(place).creation()->dropped) {
    if (record.state &&
        groups_[group].configuration.is_voter(record.state->replica_on(group, record.node))) {
      return fmt::format("node {} drops its replica of group {} while that votes", place,
                         group.value());
    }
  }
  return {};
}

std::string Invariants::look_at_start(std::size_t place) {
  if (cluster_.kit(place).at_start() < progress_[cluster_.disk(place).id()]) {
    return fmt::format("the store of node {} looks like an old copy", place);
  }
  return look_at_remains(place);
}

// The disk may have a newer record than the process.
std::string Invariants::look_at_remains(std::size_t place) const {
  const shard_server::Disk& disk = cluster_.disk(place);
  const membership::Record record =
      shard_server::read_record(disk.store, shard_server::shape_of(membership::kSeeds, disk.shards))
          .value()
          .value();
  for (std::uint32_t group = 0; group <= disk.shards; ++group) {
    if (shard_server::is_elsewhere(record, raft::GroupId(group)) &&
        has_remains(disk, raft::GroupId(group))) {
      return fmt::format("node {} has kept something of group {}", place, group);
    }
  }
  return {};
}

}  // namespace godwit::spread_sim
