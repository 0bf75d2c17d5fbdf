// These tests check how edge nodes become members of a running cluster, and former ones.
#include <gtest/gtest.h>

#include "broker/shard_server/members/store_conversion.h"
#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server {
namespace {

class EdgeMembersTest : public testing::Test {
 protected:
  static constexpr std::size_t kEdge = 4;
  static constexpr std::size_t kOtherEdge = 5;

  void SetUp() override {
    ASSERT_TRUE(cluster_.raise_level());
    start_edge(kEdge);
  }
  void TearDown() override { EXPECT_EQ(cluster_.problem(), ""); }

  void start_edge(std::size_t place) {
    cluster_.start_edge(place);
    ASSERT_TRUE(cluster_.until([&] { return cluster_.server(place).is_ready(); }));
  }
  MembershipDriver& members(std::size_t place = 0) { return cluster_.server(place).members(); }
  const membership::State& state() { return members().membership().record().state.value(); }
  Duration time_until(const std::function<bool()>& holds) {
    const Instant begun = cluster_.now();
    EXPECT_TRUE(cluster_.until(holds));
    return cluster_.now() - begun;
  }
  // The edge node is killed and started again as soon as it is a member.
  bool churns_until(const std::function<bool()>& holds) {
    return cluster_.until([&] {
      if (members(kEdge).takes_part()) {
        cluster_.crash(kEdge, 0);
        cluster_.start(kEdge);
      }
      return holds();
    });
  }

  ServerCluster cluster_{1, {}, [](const records::Answer& /*answer*/) {}, 1, kPlacesMax};
};

TEST_F(EdgeMembersTest, one_that_stops_is_shut_out_a_lease_after_the_last_member_knows_it) {
  start_edge(kOtherEdge);
  EXPECT_EQ(cluster_.metric(0, "godwit_cluster_edge_nodes"), 2);
  EXPECT_EQ(cluster_.metric(kEdge, "godwit_node_is_edge"), 1);
  cluster_.hang_disk(kOtherEdge, true);
  cluster_.stop(kEdge);
  EXPECT_LT(time_until([&] { return members().is_former(kFirstEdgeNode); }),
            std::chrono::seconds(2));
  cluster_.rounds(static_cast<int>(2 * kOwnerLease / ServerCluster::kRound));
  cluster_.hang_disk(kOtherEdge, false);
  EXPECT_GE(time_until([&] { return members().is_shut_out(kFirstEdgeNode); }), kOwnerLease);
  EXPECT_FALSE(members().is_shut_out(state().last_edge));
}

TEST_F(EdgeMembersTest, one_that_was_dropped_ends_when_it_hears_that) {
  cluster_.cut_off(kEdge, true);
  EXPECT_GE(time_until([&] { return state().edges.empty(); }), kEdgeGoneAfter);
  cluster_.cut_off(kEdge, false);
  EXPECT_TRUE(cluster_.until([&] { return !cluster_.runs(kEdge); }));
}

TEST_F(EdgeMembersTest, their_churn_holds_up_no_change_of_the_storage_nodes) {
  cluster_.start(3);
  ASSERT_TRUE(churns_until([&] { return state().votes_of(NodeId(4)) > 0 && cluster_.is_whole(); }));
  members().ask_for({NodeId(4)});
  ASSERT_TRUE(churns_until([&] { return members().is_former(NodeId(4)); }));
  cluster_.crash(2, 0);
  static_cast<void>(cluster_.swap_disk(2));
  cluster_.start(2);
  ASSERT_TRUE(
      churns_until([&] { return members().is_shut_out(NodeId(3)) && cluster_.is_whole(); }));
  EXPECT_TRUE(churns_until([&] {
    return cluster_.leader(ShardId(0)) == 0U && cluster_.leader(ShardId(1)) == 1U &&
           cluster_.leader(ShardId(2)) == 2U;
  }));
}

TEST_F(EdgeMembersTest, they_do_not_keep_the_last_storage_node_from_running_alone) {
  for (const NodeId node : {NodeId(3), NodeId(2)}) {
    ASSERT_TRUE(cluster_.until([&] { return cluster_.is_whole(); }));
    members(kEdge).ask_for({node, true});
    ASSERT_TRUE(cluster_.until([&] { return members().is_former(node); }));
  }
  ASSERT_EQ(state().edges.size(), 1U);
  cluster_.crash(0, 0);
  Disk& disk = cluster_.disk(0);
  ASSERT_EQ(mode_of(disk.store, disk.markers, kShards), StoreMode::kOnlyMember);
  for (const bool to_cluster : {false, true}) {
    ASSERT_TRUE(convert_store(disk.store, disk.markers,
                              {.change = {.to_cluster = to_cluster, .shard_count = kShards}}));
  }
  cluster_.start(0);
  for (const std::size_t place : {1U, 2U}) {
    static_cast<void>(cluster_.swap_disk(place));
    cluster_.start(place);
  }
  ASSERT_TRUE(cluster_.until([&] { return !cluster_.runs(kEdge); }));
  start_edge(kEdge);
}

}  // namespace
}  // namespace godwit::shard_server
