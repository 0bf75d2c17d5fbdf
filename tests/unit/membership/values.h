// Several tests of the room use these values. Their cluster has three seeds and three groups.
#pragma once

#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "cluster/membership/codec.h"
#include "cluster/membership/report.h"

namespace godwit::membership {

inline const Address kFirst = "a:1";
inline const Address kSecond = "b:1";
inline const Address kThird = "c:1";
inline const Address kFourth = "d:1";
inline const Address kFifth = "e:1";
inline const Shape kShape{.seeds = {kFirst, kSecond, kThird}, .groups = 3};

inline DiskId disk(std::uint64_t number) {
  return {static_cast<std::byte>(number), static_cast<std::byte>(number >> 8U)};
}

// The founder at each place has the disk with the number of that place.
inline State founded(const Foundation& foundation = {1, disk(1)},
                     std::size_t groups = kShape.groups) {
  return first_state(foundation, std::array{disk(1), disk(2), disk(3)}, {kShape.seeds, groups});
}

inline raft::Member replica_at(std::uint64_t replica, std::uint64_t node) {
  return {raft::ReplicaId(replica), NodeId(node)};
}

inline raft::Configuration configuration(std::vector<raft::Member> voters,
                                         std::vector<raft::Member> learners = {}) {
  return raft::Configuration::make({.voters = std::move(voters), .learners = std::move(learners)})
      .value();
}

inline State with_level_raised(State state = founded()) {
  ++state.version;
  state.stored_level = kNewestLevel;
  return state;
}

// The node 4, with the disk 9 and the replicas 109, has replaced the third founder.
inline State with_third_replaced(State state = founded()) {
  ++state.version;
  state.last_node = NodeId(4);
  state.nodes.back() = {NodeId(4), Place(3), disk(9), kThird};
  state.placement.assign(kShape.groups,
                         configuration({replica_at(1, 1), replica_at(2, 2), replica_at(109, 4)}));
  return state;
}

// The spare id of the applicant is 100 above the number of its disk.
inline Peer applicant(std::uint64_t its_disk, const Foundation& pledge = {}) {
  return {Contact::kReports,
          {.disk = disk(its_disk),
           .foundation = pledge,
           .replicas = std::vector(kShape.groups, Condition::kMissing),
           .spare = raft::ReplicaId(100 + its_disk)}};
}

// The next node has joined, with the disk and the replicas of its id plus 10, and without votes.
inline State with_added(const Address& address, State state = founded()) {
  ++state.version;
  const std::uint64_t id = state.last_node.value() + 1;
  state.last_node = NodeId(id);
  state.nodes.push_back({NodeId(id), place_for(address, state, kShape), disk(id + 10), address});
  for (raft::Configuration& target : state.placement) {
    std::vector<raft::Member> learners = target.learners();
    learners.push_back(replica_at(id + 110, id));
    target = configuration(target.voters(), learners);
  }
  return state;
}

// The member knows `state` and its replicas are as that says. Its spare id is 200 above its place.
inline Peer member(const State& state, const Address& address) {
  const Node& node = *state.find(address);
  Report report{.disk = node.disk,
                .node = node.id,
                .foundation = state.foundation,
                .version = state.version,
                .spare = raft::ReplicaId(200 + node.place.value())};
  for (const raft::Configuration& target : state.placement) {
    report.replicas.push_back(votes_on(target, node.id) ? Condition::kVotes : Condition::kFollows);
  }
  return {Contact::kReports, std::move(report)};
}

inline Peers members(const State& state) {
  Peers peers;
  for (const Node& node : state.nodes) {
    peers[node.address] = member(state, node.address);
  }
  return peers;
}

}  // namespace godwit::membership
