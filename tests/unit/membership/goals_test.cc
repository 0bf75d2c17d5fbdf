#include "cluster/membership/spread/goals.h"

#include <gtest/gtest.h>

#include <iostream>
#include <map>
#include <random>
#include <tuple>

#include "cluster/membership/voters/votes.h"
#include "tests/unit/membership/spread_model.h"

namespace godwit::membership {
namespace {

// A Journey changes the nodes of a ring, puts all replicas at their goals, and keeps the figures.
struct Journey {
  Journey(std::size_t its_shards, const std::string& zones)
      : shards(its_shards), model(its_shards, zones) {
    for (std::uint32_t number = 4; number <= kNodesMax; ++number) {
      model.state.nodes.push_back(
          {.id = NodeId(number), .place = Place(number), .zone = model.zone(number)});
    }
  }

  void resize(std::size_t count) {
    std::vector<NodeId> nodes;
    while (nodes.size() < count) {
      nodes.emplace_back(nodes.size() + 1);
    }
    change(nodes);
  }

  // At least the even share of the nodes that come or go has to move.
  void change(const std::vector<NodeId>& nodes) {
    State& state = model.state;
    const auto [fewer, more] = std::minmax({nodes.size(), state.ring.size()});
    least += static_cast<double>(kVoters * shards * (more - fewer)) / static_cast<double>(more);
    set_goals(nodes, state);
    std::map<NodeId, std::set<NodeId>> together;
    std::map<NodeId, std::size_t> replicas;
    std::map<NodeId, std::size_t> led;
    for (std::size_t group = 0; group <= shards; ++group) {
      const Goal& goal = state.goals[group];
      std::vector<raft::Member> voters;
      for (const NodeId node : goal) {
        moved += group > 0 && !votes_on(state.placement[group], node) ? 1 : 0;
        replicas[node] += group > 0 ? 1 : 0;
        led[node] += group > 0 && node == goal.front() ? 1 : 0;
        together[node].insert(goal.begin(), goal.end());
        voters.push_back(replica_at(node.value(), node.value()));
      }
      state.placement[group] = configuration(voters);
      check_zones(goal);
    }
    most = most_led = 0;
    fewest = shards;
    for (const NodeId node : nodes) {
      partners = std::max(partners + 1, together[node].size()) - 1;
      most = std::max(most, replicas[node]);
      fewest = std::min(fewest, replicas[node]);
      most_led = std::max(most_led, led[node]);
    }
  }

  void check_zones(const Goal& goal) const {
    std::map<std::string, std::size_t> votes;
    for (const NodeId node : model.state.ring) {
      votes[model.zone(node.value())] += static_cast<std::size_t>(std::ranges::count(goal, node));
    }
    for (const auto& [zone, count] : votes) {
      EXPECT_TRUE(votes.size() < kVoters ? count > 0 : 2 * count < goal.size()) << zone;
    }
  }

  void print() const {
    std::cout << shards << " shards, zones '" << model.zones << "': " << moved
              << " replicas moved, " << moved / least << " times the least; at most " << partners
              << " partners\n";
  }

  std::size_t shards;
  SpreadModel model;
  double moved = 0;
  double least = 0;
  std::size_t partners = 0;  // No node has ever had more.
  // These are the extremes of the nodes in the latest ring.
  std::size_t most = 0;
  std::size_t fewest = 0;
  std::size_t most_led = 0;
};

using Layout = std::tuple<std::size_t, std::string>;  // It has the shards and the zones.

class GoalsTest : public testing::TestWithParam<Layout> {
 protected:
  // Each of three zones has one copy of everything, so the smallest one sets the share.
  void resize(std::size_t nodes) {
    journey_.resize(nodes);
    const std::size_t sharing = journey_.model.zones == "abc" ? nodes / 3 * 3 : nodes;
    const std::size_t share = (kVoters * journey_.shards + sharing - 1) / sharing;
    EXPECT_LE(journey_.most, share + 1 + share / 10) << nodes;
    EXPECT_GE(journey_.fewest, share * 2 / 5) << nodes;
    EXPECT_LE(journey_.most_led, (journey_.shards + nodes - 1) / nodes) << nodes;
    if (nodes == 9 && journey_.shards == 64) {
      for (const NodeId node : journey_.model.state.ring) {
        EXPECT_LE(journey_.model.state.replicas_of(node), 23U);
      }
    }
  }
  void TearDown() override {
    journey_.print();
    EXPECT_LE(journey_.moved, 2 * journey_.least);
    EXPECT_LE(journey_.partners, 6U);
  }

  Journey journey_{std::get<0>(GetParam()), std::get<1>(GetParam())};
};

TEST_P(GoalsTest, from_3_to_32_and_back_one_node_at_a_time) {
  for (std::size_t nodes = 4; nodes <= kNodesMax; ++nodes) {
    resize(nodes);
  }
  for (std::size_t nodes = kNodesMax - 1; nodes >= 3; --nodes) {
    resize(nodes);
  }
}

TEST_P(GoalsTest, from_3_to_32_and_back_at_once) {
  resize(kNodesMax);
  resize(3);
}

TEST_P(GoalsTest, from_3_to_9_at_once) { resize(9); }

TEST_P(GoalsTest, a_node_amid_twelve_goes_and_returns) {
  resize(12);
  for (const NodeId node : {NodeId(1), NodeId(5), NodeId(9)}) {
    std::vector<NodeId> others = journey_.model.state.ring;
    std::erase(others, node);
    journey_.change(others);
    resize(12);
  }
}

INSTANTIATE_TEST_SUITE_P(Figures, GoalsTest,
                         testing::Values(Layout{64, ""}, Layout{256, ""}, Layout{64, "abc"},
                                         Layout{256, "abc"}, Layout{64, "ab"}));

TEST(Goals, keep_the_zones_of_each_group_however_uneven_those_are) {
  std::mt19937_64 random(1);
  for (const char* zones : {"a", "aaab", "abcaa", "aaabbbccc", "abcd"}) {
    Journey journey(64, zones);
    for (std::size_t nodes = 4; nodes <= 18; ++nodes) {
      journey.resize(nodes);
      EXPECT_GT(journey.fewest, 0U);
    }
    for (std::vector<NodeId> nodes = journey.model.state.ring; nodes.size() > 3;) {
      nodes.erase(nodes.begin() + static_cast<std::ptrdiff_t>(random() % nodes.size()));
      journey.change(nodes);
    }
    journey.print();
    EXPECT_LE(journey.moved, 2 * journey.least);
  }
}

}  // namespace
}  // namespace godwit::membership
