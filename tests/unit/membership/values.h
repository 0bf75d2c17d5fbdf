// Several tests of the room use these values. Their cluster has three places and three groups.
#pragma once

#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "cluster/membership/codec.h"
#include "cluster/membership/report.h"

namespace godwit::membership {

inline constexpr Shape kShape{.places = 3, .groups = 3};
inline constexpr Place kFirst{1};
inline constexpr Place kSecond{2};
inline constexpr Place kThird{3};

inline DiskId disk(std::uint64_t number) {
  return {static_cast<std::byte>(number), static_cast<std::byte>(number >> 8U)};
}

// The founder at each place has the disk with the number of that place.
inline State founded(const Foundation& foundation = {1, disk(1)}) {
  return first_state(foundation, std::array{disk(1), disk(2), disk(3)}, kShape.groups);
}

inline raft::Member replica_at(std::uint64_t replica, std::uint64_t node) {
  return {raft::ReplicaId(replica), NodeId(node)};
}

inline raft::Configuration configuration(std::vector<raft::Member> voters,
                                         std::vector<raft::Member> learners = {}) {
  return raft::Configuration::make({.voters = std::move(voters), .learners = std::move(learners)})
      .value();
}

// The node 4, with the disk 9 and the replicas 109, has replaced the third founder.
inline State with_third_replaced(State state = founded()) {
  ++state.version;
  state.last_node = NodeId(4);
  state.nodes.back() = {NodeId(4), kThird, disk(9)};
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

// The member knows `state` and all its replicas vote. Its spare id is 200 above its place.
inline Peer member(const State& state, Place place) {
  return {Contact::kReports,
          {.disk = state.at(place).disk,
           .node = state.at(place).id,
           .foundation = state.foundation,
           .version = state.version,
           .replicas = std::vector(kShape.groups, Condition::kVotes),
           .spare = raft::ReplicaId(200 + place.value())}};
}

inline Peers members(const State& state) {
  return {member(state, kFirst), member(state, kSecond), member(state, kThird)};
}

}  // namespace godwit::membership
