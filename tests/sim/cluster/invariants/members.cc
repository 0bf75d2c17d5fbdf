#include "tests/sim/cluster/invariants/members.h"

#include <fmt/format.h>
#include <algorithm>

namespace godwit::cluster_sim {

std::size_t MemberInvariants::votes_of(NodeId node) const {
  return static_cast<std::size_t>(std::ranges::count_if(groups_, [&](const auto& group) {
    const raft::Configuration& its = group.second.configuration;
    return std::ranges::any_of(its.members(), [&](const raft::Member& member) {
      return member.node == node && its.is_voter(member.replica);
    });
  }));
}

std::size_t MemberInvariants::shard_replicas_made() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      made_, [](const auto& one) { return one.second.first != membership::kMetaGroup; }));
}

std::string MemberInvariants::look(const Machine& machine, Instant now) {
  const membership::State& state = *machine.record().state;
  const Founding founding{state.foundation.ballot, state.foundation.founder};
  std::string found;
  for (const replica::NewReplica& one : machine.kit().take_created()) {
    const bool is_of_first_release =
        founding.first == 0 && one.replica.value() <= membership::kSeeds;
    if (!made_.insert({founding, {one.group, one.replica}}).second ||
        (is_of_first_release && stays_three_)) {
      found += fmt::format("a replica of group {} was made twice", one.group.value());
    }
  }
  for (std::uint32_t group = 0; group <= machine.disk.shards; ++group) {
    const replica::Group* one = machine.shards().driver().find_group(raft::GroupId(group));
    if (one != nullptr) {
      found += look_at_replica(machine, *one, now);
    }
    if (stays_three_ && !(one != nullptr && one->applied_configuration().is_voter(one->replica)) &&
        machine.is_ready()) {
      found += fmt::format("it is ready, and has no vote in group {}", group);
    }
  }
  return found + look_at_record(machine, founding) +
         (stays_three_ ? look_at_proposal(machine, now) : "");
}

std::string MemberInvariants::look_at_replica(const Machine& machine, const replica::Group& one,
                                              Instant now) {
  const raft::Configuration& configuration = one.applied_configuration();
  if (Group& group = groups_[one.id]; one.applied() > group.applied) {
    group.applied_at[now] = group.applied = one.applied();
    group.configuration = configuration;
  }
  Replica& replica = replicas_[{one.id, one.replica}];
  replica.durable = std::max(replica.durable, one.raft.log().durable());
  if (replica.voters.empty() || replica.voters.back() != configuration.voters()) {
    replica.voters.push_back(configuration.voters());
  }
  const auto is_empty = [&](const raft::Member& voter) {
    return voter.replica.value() > machine.disk.members.size() &&
           replicas_[{one.id, voter.replica}].durable == raft::LogIndex();
  };
  return one.raft.leader() != nullptr &&
                 std::ranges::any_of(one.raft.configuration().voters(), is_empty)
             ? fmt::format("an empty replica votes in group {}", one.id.value())
             : "";
}

std::string MemberInvariants::look_at_record(const Machine& machine, const Founding& founding) {
  const membership::State& state = *machine.record().state;
  const membership::DiskId disk = machine.disk.id();
  const auto [seen, is_new_disk] = seen_.try_emplace(disk, founding, state.version);
  if (seen->second.first != founding) {
    return "its disk has changed its foundation";
  }
  if (std::exchange(seen->second.second, state.version) == state.version && !is_new_disk) {
    return {};
  }
  auto& states = states_[founding];
  const auto [known, is_new] = states.try_emplace(state.version, state);
  members_[founding].insert(disk);
  newest_ = members_[founding].size() > 1 ? &states.rbegin()->second : newest_;
  if (known->second != state) {
    return fmt::format("there are two states of version {}", state.version);
  }
  if (std::ranges::count(state.nodes, membership::DiskId(), &membership::Node::disk) > 0) {
    return "a cluster was founded without one of its nodes";
  }
  if (disks_.try_emplace({founding, machine.record().node}, disk).first->second != disk) {
    return fmt::format("two disks have had the id {}", machine.record().node.value());
  }
  if (std::ranges::count_if(members_, [](const auto& one) { return one.second.size() > 1; }) > 1) {
    return "two clusters were founded";
  }
  if (state.nodes.size() >
      (state.is_spread() ? membership::kNodesMax : membership::kEverywhereNodesMax)) {
    return "the cluster has a node too many";
  }
  if (!may_be_few_ && std::ranges::count(state.nodes, false, &membership::Node::is_retiring) < 3) {
    return "fewer than three nodes stay, and nobody has agreed to that";
  }
  if (state.is_spread() && state.ring.size() < state.copies) {
    return "the ring has fewer nodes than a shard has copies";
  }
  return is_new && known != states.begin() ? look_at_step(std::prev(known)->second, state) : "";
}

std::string MemberInvariants::look_at_step(const membership::State& former,
                                           const membership::State& next) {
  for (const membership::Node& node : former.nodes) {
    if (next.find(node.address) == nullptr && votes_of(node.id) > 0) {
      return fmt::format("the member {} is dropped while it votes", node.id.value());
    }
  }
  const bool is_move = former.is_spread() && former.version + 1 == next.version;
  for (std::size_t group = 0; is_move && group < next.placement.size(); ++group) {
    if (next.placement[group].voters().size() <
        std::min(next.copies, former.placement[group].voters().size())) {
      return fmt::format("state {} takes a needed voter from group {}", next.version, group);
    }
  }
  for (std::uint32_t number = 1; is_move && number < next.placement.size(); ++number) {
    const raft::GroupId group(number);
    const std::vector<raft::Member>& voters = next.placement[number].voters();
    const auto is_spent = [&](const raft::Member& learner) {
      const auto names_it = [&](const auto& list) { return std::ranges::count(list, learner) > 0; };
      return next.is_in_ring(learner.node) &&
             next.replica_on(group, learner.node) == raft::ReplicaId() &&
             std::ranges::any_of(replicas_[{group, learner.replica}].voters, names_it);
    };
    const auto has_settled = [&](const raft::Member& voter) {
      return std::ranges::count(replicas_[{group, voter.replica}].voters, voters) > 0;
    };
    if (std::ranges::any_of(former.placement[number].learners(), is_spent) &&
        !std::ranges::all_of(voters, has_settled)) {
      return fmt::format("state {} drops a copy of group {} before its voters have settled",
                         next.version, number);
    }
  }
  return {};
}

// A change is judged when it is proposed, because faults can delay its commit for any time. A lease
// on routes proves that a replica has caught up, and a report is valid for some time too.
std::string MemberInvariants::look_at_proposal(const Machine& machine, Instant now) {
  const raft::Raft* meta = machine.shards().driver().find(membership::kMetaGroup);
  if (meta == nullptr || meta->leader() == nullptr ||
      std::exchange(proposed_[machine.place], meta->log().last()) == meta->log().last()) {
    return {};
  }
  const membership::State& from = *machine.record().state;
  const std::optional<membership::State> to = machine.server().members().membership().decide().next;
  for (std::uint32_t number = 1; to && number <= machine.disk.shards; ++number) {
    const raft::GroupId group(number);
    const raft::LogIndex old =
        std::prev(groups_[group].applied_at.upper_bound(now - 2 * shard_server::kRoutesValidity))
            ->second;
    for (const raft::Member& stays : from.placement[number].voters()) {
      if (from.placement[number] != to->placement[number] &&
          to->placement[number].is_voter(stays.replica) &&
          replicas_[{group, stays.replica}].durable < old) {
        return fmt::format("a replica of group {} is given up while another lags", number);
      }
    }
  }
  return {};
}

std::string MemberInvariants::look_at_drops(const Machine& machine) {
  const membership::Record& record = machine.record();
  for (const raft::GroupId group : machine.kit().creation()->dropped) {
    if (record.state &&
        groups_[group].configuration.is_voter(record.state->replica_on(group, record.node))) {
      return fmt::format("it drops its replica of group {} while that votes", group.value());
    }
  }
  return {};
}

}  // namespace godwit::cluster_sim
