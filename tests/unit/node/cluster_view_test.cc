// These tests check what the admin interface learns from the gossip and the reports of nodes.
#include "broker/node/shards/cluster_view.h"

#include <gtest/gtest.h>

#include <array>
#include <optional>
#include <utility>
#include <vector>

namespace godwit::node {
namespace {

class ClusterViewTest : public testing::Test {
 protected:
  using Condition = membership::Condition;
  static constexpr Instant kLost{std::chrono::hours(1)};
  static constexpr Instant kLater = kLost + std::chrono::seconds(10);

  ClusterViewTest() {
    gossip_.add(NodeId(2));
    gossip_.add(NodeId(3));
  }
  void hear_third(Instant now, bool lacks_space = false) {
    gossip_.hear({.node = NodeId(3),
                  .version = ++version_,
                  .reached = {NodeId(2)},
                  .lacks_space = lacks_space,
                  .clients = 7,
                  .shards_led = 21},
                 now);
  }
  [[nodiscard]] admin::ClusterFacts page() const {
    return describe_cluster({shape_.seeds, state_, peers_, gossip_, wait_}, kLater);
  }
  [[nodiscard]] admin::MemberFacts third() const { return page().nodes.at(2); }
  static membership::DiskId disk_of(int node) { return {static_cast<std::byte>(node)}; }
  // The process at the third place reports as this node, or as an applicant if `node` is 0.
  void report_as(int node, std::vector<Condition> replicas) {
    peers_["c:1"] = {membership::Contact::kReports,
                     {.disk = disk_of(node == 0 ? 9 : node),
                      .node = NodeId(static_cast<std::uint64_t>(node)),
                      .version = node == 0 ? 0U : 1U,
                      .replicas = std::move(replicas),
                      .copied_bytes = 500}};
  }

  const membership::Shape shape_{{"a:1", "b:1", "c:1"}, 1};
  std::optional<membership::State> state_ =
      membership::first_state({}, std::array{disk_of(1), disk_of(2), disk_of(3)}, shape_);
  membership::Peers peers_ = {{"a:1", {}}, {"b:1", {}}, {"c:1", {}}};
  std::optional<membership::Wait> wait_;
  shard_server::Gossip gossip_{NodeId(1)};
  std::uint64_t version_ = 0;
};

TEST_F(ClusterViewTest, has_no_figures_of_a_node_that_is_down) {
  hear_third(kLost);
  gossip_.see(NodeId(3), false, kLost);
  EXPECT_EQ(third().state, "down");
  EXPECT_EQ(third().address, "c:1");
  EXPECT_EQ(third().id, 3U);
  EXPECT_EQ(third().disk, "03" + std::string(30, '0'));
  EXPECT_FALSE(third().replicas);
  EXPECT_EQ(third().clients, 0U);
  EXPECT_EQ(third().shards_led, 0U);
  EXPECT_TRUE(third().reaches.empty());
}

TEST_F(ClusterViewTest, has_the_figures_of_a_node_that_only_others_reach) {
  gossip_.see(NodeId(3), false, kLost);
  hear_third(kLater);
  EXPECT_EQ(third().state, "unreachable");
  EXPECT_EQ(third().clients, 7U);
  EXPECT_EQ(third().shards_led, 21U);
  EXPECT_EQ(third().reaches, std::vector<std::uint64_t>{2});
}

TEST_F(ClusterViewTest, counts_the_replicas_of_a_member_and_names_the_shards_that_arrive) {
  hear_third(kLater);
  EXPECT_FALSE(third().replicas) << "a node of an earlier version sends no report";
  report_as(3, {Condition::kReceives, Condition::kVotes, Condition::kReceives, Condition::kLearns,
                Condition::kMissing});
  const admin::ClusterReplicas replicas = third().replicas.value();
  EXPECT_EQ(replicas.voting, 1U);
  EXPECT_EQ(replicas.copying, 3U);
  EXPECT_EQ(replicas.missing, 1U);
  EXPECT_EQ(replicas.receiving, std::vector<std::uint64_t>{1});
  EXPECT_EQ(replicas.copied_bytes, 500U);
  report_as(7, {Condition::kVotes});
  EXPECT_EQ(third().id, 3U);
  EXPECT_FALSE(third().replicas) << "that report is not the member's";
}

TEST_F(ClusterViewTest, lists_edge_nodes_and_their_applicants_apart) {
  const NodeId edge(kFirstEdgeNode);
  state_->edges.push_back({.id = edge, .address = "e:1"});
  gossip_.add(edge);
  gossip_.hear({.node = edge, .version = 1, .clients = 9}, kLater);
  peers_["d:1"] = {membership::Contact::kReports, {.is_edge = true}};
  const admin::ClusterFacts facts = page();
  EXPECT_EQ(facts.nodes.size(), 3U);
  ASSERT_EQ(facts.edge_nodes.size(), 2U);
  EXPECT_EQ(facts.edge_nodes[0].node, 4U);
  EXPECT_EQ(facts.edge_nodes[0].clients, 9U);
  EXPECT_FALSE(facts.edge_nodes[0].disk);
  EXPECT_EQ(facts.edge_nodes[1].state, "waits for admission");
  EXPECT_FALSE(facts.edge_nodes[1].replicas);
}

TEST_F(ClusterViewTest, numbers_nodes_by_their_places_whatever_their_ids) {
  state_->nodes[0].id = NodeId(5);
  state_->placement.front() =
      raft::Configuration::make({.voters = {{raft::ReplicaId(5), NodeId(5)}}}).value();
  state_->version = 2;
  gossip_.add(NodeId(5));
  gossip_.hear({.node = NodeId(3), .version = 1, .reached = {NodeId(2), NodeId(4), NodeId(5)}},
               kLater);
  EXPECT_EQ(page().version, 2U);
  EXPECT_EQ(page().nodes[0].node, 1U);
  EXPECT_EQ(page().nodes[0].id, 5U);
  EXPECT_EQ(third().reaches, (std::vector<std::uint64_t>{1, 2}));
}

TEST_F(ClusterViewTest, shows_an_applicant_in_place_of_the_lost_node_and_what_it_waits_for) {
  EXPECT_FALSE(page().waits_for);
  report_as(0, {Condition::kMissing});
  wait_ = {membership::Obstacle::kSilent, "b:1"};
  EXPECT_EQ(third().state, "waits for admission");
  EXPECT_EQ(third().id, std::nullopt);
  EXPECT_TRUE(third().disk.value().starts_with("09"));
  const admin::ClusterWait wait = page().waits_for.value();
  EXPECT_EQ(wait.reason, "silent");
  EXPECT_EQ(wait.address, "b:1");
  EXPECT_TRUE(wait.detail.starts_with("b:1 does not answer."));
}

TEST_F(ClusterViewTest, lists_a_further_applicant_behind_the_members_and_no_other_stranger) {
  peers_["0:1"].contact = membership::Contact::kReports;
  peers_["x:1"].contact = membership::Contact::kSilent;
  state_->nodes[2].is_retiring = true;
  ASSERT_EQ(page().nodes.size(), 4U);
  EXPECT_EQ(third().state, "being removed");
  EXPECT_EQ(page().nodes[3].node, 4U);
  EXPECT_EQ(page().nodes[3].state, "waits for admission");
}

TEST_F(ClusterViewTest, of_an_applicant_has_what_the_others_report) {
  state_.reset();
  peers_["b:1"].contact = membership::Contact::kOutdated;
  report_as(3, {Condition::kVotes});
  EXPECT_EQ(page().version, 0U);
  EXPECT_EQ(page().nodes[0].state, "down");
  EXPECT_EQ(page().nodes[1].state, "unreachable");
  EXPECT_EQ(third().state, "up");
  EXPECT_EQ(third().id, 3U);
}

TEST_F(ClusterViewTest, others_have_space_only_if_they_are_a_majority_that_runs) {
  gossip_.say({.lacks_space = true});
  hear_third(kLost);
  EXPECT_TRUE(gossip_.others_have_space(kLost));
  hear_third(kLost, true);
  EXPECT_FALSE(gossip_.others_have_space(kLost));
  hear_third(kLost);
  gossip_.see(NodeId(3), false, kLost);
  EXPECT_FALSE(gossip_.others_have_space(kLater));
  EXPECT_FALSE(ClusterView(config::ClusterPlan()).others_have_space());
}

TEST_F(ClusterViewTest, counts_shards_without_a_leader_and_names_the_nodes_of_a_lost_majority) {
  state_->placement.resize(3, state_->placement.front());
  const auto outage = [&](bool is_led) {
    const raft::Configuration& voters = state_->placement.front();
    return describe_cluster(
               {shape_.seeds, state_, peers_, gossip_, wait_, {{voters, true}, {voters, is_led}}},
               kLater)
        .outage;
  };
  gossip_.see(NodeId(2), false, kLost);
  EXPECT_FALSE(outage(true));
  EXPECT_EQ(outage(false).value().shards, 1U);
  EXPECT_TRUE(outage(false).value().absent.empty());

  report_as(3, {Condition::kVotes, Condition::kMissing, Condition::kVotes});
  EXPECT_EQ(outage(true).value().shards, 1U);

  report_as(0, {});
  gossip_.see(NodeId(3), false, kLost);
  EXPECT_EQ(outage(true).value().shards, 2U);
  EXPECT_EQ(outage(true).value().absent, (std::vector<std::string>{"b:1", "c:1"}));
  EXPECT_EQ(outage(true).value().needed, 1U);
}

}  // namespace
}  // namespace godwit::node
