// These tests run the memberships of several nodes. The first node's decisions count as committed.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "cluster/membership/membership.h"
#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

Address edge_address(std::size_t number) { return "10.0.0." + std::to_string(number) + ":1"; }
const Address kEdge = edge_address(0);

Peer edge_applicant(std::uint64_t its_disk) {
  Peer peer = applicant(its_disk);
  peer.report.is_edge = true;
  peer.report.known_level = kNewestLevel;
  peer.report.replicas.clear();
  return peer;
}

State with_edge(const Address& address, const State& state = with_level_raised()) {
  return plan(state, {{address, edge_applicant(50)}}, kShape).next.value();
}

class EdgeNodes : public testing::Test, private Random {
 protected:
  void start_founders(const State& first = with_level_raised()) {
    for (const Node& node : first.nodes) {
      start({kShape, node.address, node.disk}, {first.foundation, node.id, first});
    }
  }
  void start_empty(const Address& address, bool is_edge) {
    start({.shape = kShape, .address = address, .disk = disk(++last_disk_), .is_edge = is_edge},
          {});
  }
  void start_edge(const Address& address) { start_empty(address, true); }
  void start_with_edge() {
    start_founders();
    start_edge(kEdge);
    run();
    ASSERT_EQ(record(kEdge).node, kFirstEdgeNode);
  }
  void end(const Address& address) {
    all_.erase(address);
    for (auto& [other, node] : all_) {
      node.disconnected(address, Contact::kSilent);
      up_.erase({other, address});
      up_.erase({address, other});
    }
  }
  // Each round takes a second.
  void run(int rounds = 6) {
    for (; rounds > 0; --rounds) {
      now_ += std::chrono::seconds(1);
      for (auto& [address, node] : all_) {
        look(address, node);
      }
    }
  }
  [[nodiscard]] const Record& record(const Address& address) const {
    return all_.at(address).record();
  }
  [[nodiscard]] const State& state() const { return record(kFirst).state.value(); }
  [[nodiscard]] std::optional<Wait> wait_at(const Address& address) const {
    return all_.at(address).decide().wait;
  }

  std::map<Address, Membership> all_;
  std::set<std::pair<Address, Address>> cut_;
  std::set<Address> stopping_;

 private:
  std::uint64_t next_u64() override { return ++draws_ << 2U; }
  void start(const Self& self, const Record& stored) {
    end(self.address);
    all_.try_emplace(self.address, self, stored, static_cast<Random&>(*this));
  }
  void dial(const Address& from, Membership& node) {
    const std::vector<Address> dialed = node.addresses();
    for (const auto& [to, other] : all_) {
      if (!std::ranges::binary_search(dialed, to) || cut_.contains({from, to}) ||
          cut_.contains({to, from})) {
        up_.erase({from, to});
        node.disconnected(to, Contact::kSilent);
      } else if (up_.emplace(from, to).second) {
        node.connected(to, other.self().disk);
      }
    }
  }
  void look(const Address& address, Membership& node) {
    dial(address, node);
    LocalFacts facts{.is_stopping = stopping_.contains(address)};
    if (const Record& own = node.record(); !node.self().is_edge) {
      facts.replicas.assign(kShape.groups, {own.state ? own.state->replica_on(kMetaGroup, own.node)
                                                      : raft::ReplicaId(),
                                            Condition::kVotes});
    }
    node.see(facts, now_);
    if (const auto next = address == kFirst ? node.decide().next : std::nullopt) {
      node.learn(decode_state(encode(*next), kShape).value());
    }
    if (const auto change = node.take_change()) {
      EXPECT_TRUE(change->groups.empty() || !node.self().is_edge);
      node.written();
    }
    for (const auto& [to, report] : node.take_reports(now_)) {
      all_.at(to).hear(address, node.self().disk, decode_report(encode(report), kShape).value());
    }
  }

  std::set<std::pair<Address, Address>> up_;
  std::uint64_t last_disk_ = 20;
  std::uint64_t draws_ = 0;
  Instant now_;
};

TEST_F(EdgeNodes, come_and_go_in_one_state_and_leave_the_storage_nodes_as_they_are) {
  start_founders();
  for (std::size_t number = 0; number < 20; ++number) {
    start_edge(edge_address(number));
  }
  run(3);
  EXPECT_EQ(state().edges.size(), 20U);
  EXPECT_EQ(state().version, 3U);
  EXPECT_EQ(state().nodes, founded().nodes);
  EXPECT_EQ(state().placement, founded().placement);
  EXPECT_EQ(all_.at(kEdge).addresses().size(), 22U);
  EXPECT_EQ(all_.at(kEdge).level_to_mark(), 0U);
  for (std::size_t number = 0; number < 20; ++number) {
    end(edge_address(number));
  }
  run(59);
  EXPECT_EQ(state().edges.size(), 20U);
  run();
  EXPECT_TRUE(state().edges.empty());
  EXPECT_EQ(state().version, 4U);
}

TEST_F(EdgeNodes, beyond_the_limit_wait_and_keep_no_storage_node_out) {
  start_founders();
  for (std::size_t number = 0; number < 2 * kEdgeStrangersMax; ++number) {
    start_edge(edge_address(100 + number));
  }
  start_empty(kFourth, false);
  run(4);
  EXPECT_EQ(state().edges.size(), kEdgesMax);
  EXPECT_NE(state().find(kFourth), nullptr);
  const Wait full{Obstacle::kEdgesFull, edge_address(100 + kEdgesMax)};
  EXPECT_EQ(wait_at(full.address), full);
  EXPECT_LE(all_.at(kFirst).addresses().size(), 3 + kEdgesMax + kEdgeStrangersMax);
}

TEST_F(EdgeNodes, wait_for_the_feature_level) {
  start_founders(founded());
  start_edge(kEdge);
  run();
  EXPECT_EQ(state(), founded());
  EXPECT_EQ(wait_at(kEdge), (Wait{Obstacle::kLowLevel, kEdge}));
  EXPECT_EQ(wait_at(kFirst), wait_at(kEdge));
  all_.at(kFirst).promise_level(kNewestLevel);
  run();
  EXPECT_EQ(record(kEdge).node, kFirstEdgeNode);
}

TEST_F(EdgeNodes, name_a_seed_of_an_earlier_version_before_a_silent_one) {
  start_edge(kEdge);
  EXPECT_EQ(wait_at(kEdge), (Wait{Obstacle::kSilent, kFirst}));
  all_.at(kEdge).disconnected(kSecond, Contact::kOutdated);
  EXPECT_EQ(wait_at(kEdge), (Wait{Obstacle::kOutdated, kSecond}));
}

TEST_F(EdgeNodes, neither_found_nor_pledge) {
  for (const Address& wrong : kShape.seeds) {
    for (const Address& seed : kShape.seeds) {
      start_empty(seed, seed == wrong);
    }
    run();
    for (const Address& seed : kShape.seeds) {
      EXPECT_EQ(record(seed), Record());
    }
  }
  EXPECT_EQ(wait_at(kFirst), (Wait{Obstacle::kStorageAddress, kThird}));
}

TEST_F(EdgeNodes, replace_no_storage_node) {
  start_founders();
  start_edge(kThird);
  run();
  EXPECT_EQ(state(), with_level_raised());
  EXPECT_EQ(wait_at(kThird), (Wait{Obstacle::kStorageAddress, kThird}));
  EXPECT_EQ(wait_at(kFirst), wait_at(kThird));
}

TEST_F(EdgeNodes, get_a_new_id_at_each_start) {
  start_with_edge();
  for (std::uint64_t count = 1; count <= 100; ++count) {
    start_edge(kEdge);
    run(3);
    ASSERT_EQ(record(kEdge).node.value(), kFirstEdgeNode.value() + count);
  }
  EXPECT_EQ(state().edges.size(), 1U);
  EXPECT_TRUE(state().is_former(kFirstEdgeNode));
  EXPECT_FALSE(state().is_former(state().last_edge));
  EXPECT_FALSE(state().is_former(NodeId(state().last_edge.value() + 1)));
}

TEST_F(EdgeNodes, leave_their_address_to_a_storage_node) {
  start_with_edge();
  start_empty(kEdge, false);
  run();
  EXPECT_TRUE(state().edges.empty());
  EXPECT_EQ(record(kEdge).node, NodeId(4));
}

TEST_F(EdgeNodes, that_stop_are_dropped_as_soon_as_they_are_silent) {
  start_with_edge();
  stopping_ = {kEdge};
  run();
  EXPECT_EQ(state().edges.size(), 1U);
  end(kEdge);
  run(2);
  EXPECT_TRUE(state().edges.empty());
}

TEST_F(EdgeNodes, stay_until_no_storage_node_has_heard_them_for_a_minute) {
  start_with_edge();
  cut_ = {{kEdge, kFirst}, {kEdge, kSecond}};
  run(70);
  cut_.emplace(kEdge, kThird);
  run(59);
  EXPECT_EQ(state().edges.size(), 1U);
  run();
  cut_.clear();
  run();
  EXPECT_TRUE(state().edges.empty());
  EXPECT_TRUE(record(kEdge).is_replaced());
  EXPECT_EQ(wait_at(kFirst), std::nullopt);
}

TEST_F(EdgeNodes, are_not_dropped_by_a_node_that_was_cut_off) {
  start_with_edge();
  cut_ = {{kFirst, kEdge}, {kFirst, kSecond}, {kFirst, kThird}};
  run(70);
  EXPECT_EQ(state().edges.size(), 1U);
}

TEST_F(EdgeNodes, let_a_new_cluster_be_founded_and_then_end) {
  start_with_edge();
  for (const Address& seed : kShape.seeds) {
    start_empty(seed, false);
  }
  run();
  EXPECT_EQ(state().version, 1U);
  EXPECT_TRUE(record(kEdge).is_replaced());
}

TEST_F(EdgeNodes, teach_nobody_a_state) {
  start_with_edge();
  Report report = all_.at(kSecond).peers().at(kEdge).report;
  report.state = with_third_replaced(state());
  report.version = report.state->version;
  EXPECT_FALSE(decode_report(encode(report), kShape));
  all_.at(kSecond).hear(kEdge, report.disk, report);
  EXPECT_FALSE(all_.at(kSecond).take_change());
}

TEST(EdgePlan, needs_no_report_of_the_latest_edges_to_replace_a_node) {
  Peers peers = members(with_level_raised());
  peers[kThird] = applicant(9);
  peers[kThird].report.known_level = kNewestLevel;
  peers[edge_address(1)] = edge_applicant(51);
  const State state = with_edge(kEdge);
  EXPECT_EQ(plan(state, peers, kShape).next, with_third_replaced(state));

  peers[kSecond].report.reached = {NodeId(3)};
  const Decision decision = plan(state, peers, kShape);
  EXPECT_EQ(decision.wait, (Wait{Obstacle::kStillRuns, kThird}));
  EXPECT_EQ(decision.next.value().edges.size(), 2U);
}

TEST(EdgePlan, keeps_an_address_for_the_edge_node_that_is_not_gone) {
  const Decision decision = plan(with_edge(kEdge), {{kEdge, edge_applicant(51)}}, kShape);
  EXPECT_FALSE(decision.next);
  EXPECT_EQ(decision.wait, (Wait{Obstacle::kStillRuns, kEdge}));
}

TEST(EdgeCodec, refuses_edges_that_contradict_the_state) {
  const auto refuses = [](void (*change)(State&)) {
    State state = with_edge(edge_address(1), with_edge(kEdge));
    change(state);
    return !decode_state(encode(state), kShape);
  };
  EXPECT_FALSE(refuses([](State& /*state*/) {}));
  EXPECT_TRUE(refuses([](State& state) { state.stored_level = 0; }));
  EXPECT_TRUE(refuses([](State& state) { state.last_edge = kFirstEdgeNode; }));
  EXPECT_TRUE(refuses([](State& state) { state.last_node = kFirstEdgeNode; }));
  EXPECT_TRUE(refuses([](State& state) { state.edge_changes = state.version; }));
  EXPECT_TRUE(refuses([](State& state) { state.edges[0].id = NodeId(3); }));
  EXPECT_TRUE(refuses([](State& state) { state.edges[1].id = kFirstEdgeNode; }));
  EXPECT_TRUE(refuses([](State& state) { state.edges[1].address = kEdge; }));
  EXPECT_TRUE(refuses([](State& state) { state.edges[1].address = "a b"; }));
  EXPECT_TRUE(refuses([](State& state) { state.edges[1].disk = kUnknownDisk; }));
}

// Version 0.2.0 skips the field of the role.
TEST(EdgeCodec, refuses_the_report_of_an_edge_node_as_that_of_a_storage_node) {
  Report report = edge_applicant(50).report;
  EXPECT_EQ(decode_report(encode(report), kShape), report);
  report.is_edge = false;
  EXPECT_FALSE(decode_report(encode(report), kShape));

  report = member(founded(), kFirst).report;
  report.is_edge = true;
  report.replicas.clear();
  EXPECT_FALSE(decode_report(encode(report), kShape));
}

}  // namespace
}  // namespace godwit::membership
