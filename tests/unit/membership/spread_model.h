// A SpreadModel runs the plan for nodes that do at once what each state says, unless a test edits
// their reports. It checks every state, and counts the replicas that are made.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "cluster/membership/plan.h"
#include "cluster/membership/removal.h"
#include "cluster/membership/spread/progress.h"
#include "tests/unit/membership/values.h"

namespace godwit::membership {

struct SpreadModel {
  // The nodes take the letters of `its_zones` in turn. The cluster has three, and is spread.
  explicit SpreadModel(std::size_t shards, std::string its_zones = {})
      : shape{{address(1), address(2), address(3)}, shards + 1},
        zones(std::move(its_zones)),
        state(with_level_raised(
            first_state({1, disk(1)}, std::array{disk(1), disk(2), disk(3)}, shape))) {
    Peers asking = view();
    asking.at(address(1)).report.needs_spread = true;
    state = plan(state, asking, shape).next.value();
  }

  static Address address(std::uint64_t number) { return "n" + std::to_string(number) + ":1"; }
  [[nodiscard]] std::string zone(std::uint64_t number) const {
    return zones.empty() ? "" : zones.substr((number - 1) % zones.size(), 1);
  }

  [[nodiscard]] Peer process(std::uint64_t number) const {
    const Node* node = state.find(address(number));
    Peer peer = node != nullptr ? member(state, node->address) : applicant(number);
    Report& report = peer.report;
    report.replicas.resize(shape.groups, Condition::kMissing);
    for (std::uint32_t group = 0; node != nullptr && group < shape.groups; ++group) {
      if (state.replica_on(raft::GroupId(group), node->id) == raft::ReplicaId()) {
        report.replicas[group] = Condition::kAbsent;
      }
    }
    if (node == nullptr) {
      std::ranges::transform(state.nodes, std::back_inserter(report.reached), &Node::id);
    }
    report.zone = zone(number);
    report.known_level = kNewestLevel;
    report.spare = raft::ReplicaId(1000 * state.version + number);
    return peer;
  }

  [[nodiscard]] Peers view() const {
    Peers peers;
    for (const std::uint64_t number : running) {
      peers[address(number)] = process(number);
    }
    for (const std::uint64_t number : lost) {
      peers[address(number)] = {.is_gone = true, .is_lost = true};
    }
    if (edit) {
      edit(peers);
    }
    return peers;
  }

  bool step(const Peers& peers) {
    Decision decision = plan(state, peers, shape);
    wait = decision.wait;
    if (!decision.next) {
      return false;
    }
    EXPECT_TRUE(decode_state(encode(*decision.next), shape) == decision.next);
    for (std::size_t group = 1; group < shape.groups; ++group) {
      for (const raft::Member& one : decision.next->placement[group].members()) {
        made += state.placement[group].is_member(one.replica) ? 0 : 1;
      }
    }
    state = *std::move(decision.next);
    return true;
  }
  bool step() { return step(view()); }
  void settle() {
    for (int steps = 0; step(); ++steps) {
      ASSERT_LT(steps, 1000);
    }
  }

  void start(std::uint64_t first, std::uint64_t last) {
    for (; first <= last; ++first) {
      running.insert(first);
    }
  }
  void grow_to(std::uint64_t nodes) {
    start(1, nodes);
    settle();
    made = 0;
  }
  void retire(std::uint64_t number) {
    Peers asking = view();
    asking.at(address(1)).report.removal = {NodeId(number)};
    step(asking);
    ASSERT_TRUE(state.find(NodeId(number))->is_retiring);
  }

  Shape shape;
  std::string zones;
  State state;
  std::set<std::uint64_t> running{1, 2, 3};
  std::set<std::uint64_t> lost;
  std::function<void(Peers&)> edit;
  std::optional<Wait> wait;
  std::size_t made = 0;  // This counts replicas of shards.
};

}  // namespace godwit::membership
