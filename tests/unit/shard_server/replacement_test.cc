// These tests check what the other roles of a shard server do when members and replicas change.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "tests/testkit/cluster_traffic.h"
#include "tests/testkit/server_cluster.h"
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

class ReplacementTest : public testing::Test {
 protected:
  // Afterwards each shard is led by the node with its number.
  void SetUp() override {
    cluster_.rounds(kRoundsOfTenSeconds);
    for (std::uint16_t shard = 0; shard < kShards; ++shard) {
      ASSERT_EQ(cluster_.leader(ShardId(shard)), shard);
    }
  }
  void TearDown() override { EXPECT_EQ(cluster_.problem(), ""); }

  void hear(const records::Answer& answer) {
    if (const auto* told = std::get_if<records::Told>(&answer)) {
      if (const auto* opened = std::get_if<records::Opened>(&told->event)) {
        owned_ = {opened->owner.session, opened->owner.epoch};
      }
    }
    traffic_.hear(answer);
  }
  void replace(std::size_t node) {
    cluster_.crash(node, 0);
    static_cast<void>(cluster_.swap_disk(node));
    cluster_.start(node);
  }
  bool becomes_whole() {
    return cluster_.until([&] { return cluster_.is_whole() && cluster_.agree(); });
  }
  void publish(int count) {
    for (; count > 0; --count) {
      traffic_.publish(cluster_, kShard);
      cluster_.round();
    }
  }
  replica::Driver& driver(std::size_t node) { return cluster_.server(node).shards().driver(); }
  const raft::Raft& core(std::size_t node, ShardId shard = kShard) {
    return cluster_.server(node).shards().core(shard);
  }
  // Returns a node that leads neither kShard nor the meta group, so that its loss costs no
  // election.
  std::size_t a_follower_of_both() {
    return driver(1).find(membership::kMetaGroup)->leader() == nullptr ? 1 : 2;
  }
  // Returns the last report of `node` that the node `at` has.
  membership::Report report_of(std::size_t node, std::size_t at) {
    return cluster_.server(at).members().membership().peers().at(address_at(node)).report;
  }
  Leadership& leadership() { return *cluster_.server(0).shards().leadership(kShard); }
  // Returns whether the leader of kShard has granted a lease on routes that may still last.
  bool may_trust_routes(NodeId node) {
    return !leadership().granted_leases().knows_routes(node, raft::LogIndex(UINT64_MAX),
                                                       cluster_.kit(0).now());
  }

  ClusterTraffic traffic_;
  std::optional<records::Owned> owned_;
  ServerCluster cluster_{1, {}, [this](const records::Answer& answer) { hear(answer); }};
};

TEST_F(ReplacementTest, fills_an_empty_node_which_is_ready_only_when_its_replicas_vote) {
  publish(20);
  replace(2);
  ASSERT_TRUE(cluster_.until([&] { return cluster_.server(2).is_ready(); }));
  for (std::uint32_t group = 0; group <= kShards; ++group) {
    const replica::Group& one = *driver(2).find_group(raft::GroupId(group));
    EXPECT_TRUE(one.applied_configuration().is_voter(one.replica)) << group;
    EXPECT_FALSE(one.applied_configuration().is_member(raft::ReplicaId(3))) << group;
  }
  EXPECT_EQ(cluster_.server(2).shards().identity().node, NodeId(4));
  EXPECT_FALSE(cluster_.server(2).members().was_cast_out());
  ASSERT_TRUE(becomes_whole());
  EXPECT_EQ(cluster_.compare_all(), "");
  EXPECT_EQ(traffic_.acknowledged(), 20U);
  EXPECT_EQ(traffic_.missing(cluster_.server(2)), "");
}

TEST_F(ReplacementTest, the_sessions_of_a_replaced_node_are_free_as_early_as_those_of_a_dead_one) {
  const Instant died = cluster_.kit(0).now();
  replace(2);
  ShardServer& server = cluster_.server(0);
  const auto is_attached = [&] {
    return std::ranges::any_of(server.shards(), [&](const LocalShard& local) {
      return local.has_former_owner(*server.members().membership().record().state);
    });
  };
  ASSERT_TRUE(cluster_.until(is_attached));
  ASSERT_TRUE(cluster_.until([&] { return !is_attached(); }));
  EXPECT_GT(cluster_.kit(0).now(), died + kLeaseFreshMax);
  EXPECT_LT(cluster_.kit(0).now(), died + kOwnerLease);
}

// P-1: a node that has left the configuration may still trust its routes. If the SUBACK waited only
// for the shard's members, that node could publish past the new subscriber.
TEST_F(ReplacementTest, a_subscription_waits_for_an_attached_node_that_is_no_voter_any_more) {
  traffic_.open(cluster_, kShard, 1);
  ASSERT_TRUE(cluster_.until([&] { return owned_.has_value(); }));
  const std::size_t lost = a_follower_of_both();
  replace(lost);
  ASSERT_TRUE(cluster_.until([&] {
    return !cluster_.server(0).shards().replica(kShard).configuration().is_member(
        raft::ReplicaId(node_at(lost).value()));
  }));
  const std::size_t done = traffic_.acknowledged();
  cluster_.server(0).request({ThreadIndex(0), kShard, records::Token(1),
                              records::Subscribe{*owned_, {{"t", {mqtt::Qos::kAtLeastOnce}}}}});
  cluster_.rounds(20);
  ASSERT_TRUE(cluster_.knows_route(0, kShard, "t"));
  ASSERT_TRUE(leadership().is_attached(node_at(lost)));
  ASSERT_TRUE(may_trust_routes(node_at(lost)));

  ASSERT_TRUE(cluster_.until([&] { return traffic_.acknowledged() > done; }));
  // The node has named this length, and trusts its routes no longer.
  EXPECT_TRUE(leadership().granted_leases().has_lost_sessions(node_at(lost), cluster_.kit(0).now(),
                                                              kLeaseFreshMax));
  EXPECT_FALSE(leadership().is_attached(node_at(lost)));
}

// A process that took such an attachment for its own would never ask for another one.
TEST_F(ReplacementTest, a_new_leader_hands_out_no_attachment_that_an_inherited_entry_ends) {
  cluster_.cut_off(2, true);
  cluster_.rounds(kRoundsOfTenSeconds);
  const raft::LogIndex index(core(0).log().last().index.value() + 1);
  leadership().propose(records::Attach{node_at(2), cluster_.server(2).shards().identity().process});
  leadership().propose(records::OwnerLost{records::Attachment(index.value())});
  ASSERT_TRUE(cluster_.until([&] { return core(1).log().last().index == index; }));
  cluster_.crash(0, 0);
  ASSERT_LT(core(1).log().applied(), index);

  cluster_.cut_off(2, false);
  EXPECT_TRUE(cluster_.until([&] {
    const Leadership* next = cluster_.server(1).shards().leadership(kShard);
    return next != nullptr && next->knows_all() && next->is_attached(node_at(2));
  }));
}

// P-1: the next leader finds only attached nodes in the log. It would not wait for the lease of any
// other node.
TEST_F(ReplacementTest, a_node_gets_no_lease_on_routes_before_it_is_attached) {
  const std::size_t away = a_follower_of_both();
  const NodeId node = node_at(away);
  cluster_.cut_off(away, true);
  cluster_.rounds(kRoundsOfTenSeconds);
  ASSERT_FALSE(leadership().is_attached(node));

  // The leader is confirmed by heartbeats, but commits no attachment.
  for (std::size_t one = 0; one < kNodes; ++one) {
    cluster_.hang_disk(one, true);
  }
  cluster_.cut_off(away, false);
  ASSERT_TRUE(cluster_.until([&] {
    return !leadership().granted_leases().has_lost_sessions(node, cluster_.kit(0).now());
  }));
  ASSERT_FALSE(leadership().is_attached(node));
  EXPECT_FALSE(may_trust_routes(node));

  for (std::size_t one = 0; one < kNodes; ++one) {
    cluster_.hang_disk(one, false);
  }
  ASSERT_TRUE(cluster_.until([&] { return may_trust_routes(node); }));
  EXPECT_TRUE(leadership().is_attached(node));
}

// The stream to a former member ends after its removal. If that made it a partner again, the next
// look at the partners would find no status for it and end the process.
TEST_F(ReplacementTest, a_former_member_stays_away_and_its_routes_leave_the_fronts) {
  records::ShardMail mail{.node_routes = {{.filter = "t"}}};
  cluster_.server(2).take(mail);
  cluster_.rounds(10);
  ASSERT_FALSE(cluster_.kit(0).routes().empty());
  ASSERT_FALSE(cluster_.kit(1).routes().empty());

  replace(2);
  ASSERT_TRUE(becomes_whole());
  EXPECT_TRUE(cluster_.kit(0).routes().empty());
  EXPECT_TRUE(cluster_.kit(1).routes().empty());
  cluster_.server(0).unreachable(node_at(2));
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_FALSE(cluster_.server(0).peers().gossip().members().contains(node_at(2)));
  EXPECT_TRUE(cluster_.is_whole());
}

// The commit thread reads the rows of a state write from the replica's memory. If they were freed
// with the replica that is given up, the address sanitizer would end this test.
TEST_F(ReplacementTest, a_replica_is_renewed_while_the_write_of_its_state_is_under_way) {
  const std::size_t node = a_follower_of_both();
  const raft::GroupId group = group_of(kShard);
  publish(10);
  cluster_.hang_disk(node, true);
  cluster_.server(node).save_all();
  cluster_.round();
  ASSERT_TRUE(cluster_.server(node).shards().replica(kShard).saving());

  const raft::ReplicaId former = driver(node).find_group(group)->replica;
  cluster_.server(node).receive(node_at(0),
                                {.messages = {{group, raft::ReplicaId(1), former, core(0).term(),
                                               raft::Outcast{raft::LogIndex(1'000'000)}}}});
  ASSERT_TRUE(cluster_.until([&] { return driver(node).find_group(group)->replica != former; }));
  EXPECT_TRUE(cluster_.server(node).shards().replica(kShard).saving());

  cluster_.hang_disk(node, false);
  ASSERT_TRUE(becomes_whole());
  EXPECT_EQ(cluster_.metric(node, "godwit_replicas_renewed_total"), 1);
  EXPECT_EQ(cluster_.compare_all(), "");
  EXPECT_EQ(traffic_.missing(cluster_.server(node)), "");
}

TEST_F(ReplacementTest, a_node_still_knows_that_it_was_cast_out_when_its_replicas_are_renewed) {
  const std::size_t node = a_follower_of_both();
  const Disk old_copy = cluster_.disk(node);
  publish(10);
  cluster_.crash(node, 0);
  cluster_.disk(node) = old_copy;
  cluster_.start(node);
  ASSERT_TRUE(
      cluster_.until([&] { return cluster_.metric(node, "godwit_replicas_renewed_total") > 0; }));
  ASSERT_TRUE(becomes_whole());
  for (std::size_t one = 0; one < kNodes; ++one) {
    EXPECT_EQ(cluster_.server(one).members().was_cast_out(), one == node) << one;
  }
}

// The core refuses a transfer to a learner. A leader that chose one would ask for it again and
// again, and never turn to the voter that could take over.
TEST_F(ReplacementTest, a_leader_hands_over_to_a_voter_although_a_learner_comes_first) {
  const ShardId shard(1);
  const raft::GroupId group = group_of(shard);
  const std::vector<raft::Member> all = core(1, shard).configuration().voters();
  const auto demoted =
      raft::Configuration::make({.voters = {all[1], all[2]}, .learners = {all[0]}}).value();
  ASSERT_TRUE(driver(1).change_configuration(group, demoted));
  ASSERT_TRUE(cluster_.until([&] { return core(1, shard).configuration() == demoted; }));
  cluster_.hang_disk(2, true);  // The change is not committed, so the leader cannot undo it.
  cluster_.server(1).leave();
  cluster_.rounds(10);
  ASSERT_EQ(core(1, shard).configuration(), demoted);
  // A transfer to the leader itself is always refused, and the reason shows whether one runs.
  EXPECT_EQ(driver(1).transfer_leadership(group, all[1].replica).error(),
            raft::ProposeError::kTransferring);

  cluster_.hang_disk(2, false);
  ASSERT_TRUE(cluster_.until([&] { return cluster_.leader(shard).value_or(1) != 1; }));
  EXPECT_EQ(cluster_.leader(shard), 2U);
}

// The new node can attach and pass requests on while it waits for its snapshot.
TEST_F(ReplacementTest, a_new_replica_knows_its_leader_before_a_configuration_names_that) {
  const ShardId shard(2);
  replace(2);
  ASSERT_TRUE(cluster_.until([&] { return cluster_.is_whole() && cluster_.leader(shard) == 2U; }));
  replace(1);
  ASSERT_TRUE(cluster_.until([&] { return core(1, shard).role().leader != raft::ReplicaId(); }));
  ASSERT_FALSE(core(1, shard).configuration().is_member(core(1, shard).role().leader));
  EXPECT_EQ(cluster_.server(1).shards().leader_of(shard), NodeId(4));
}

TEST_F(ReplacementTest, each_shard_keeps_its_home_when_the_first_node_is_replaced) {
  replace(0);
  ASSERT_TRUE(becomes_whole());
  cluster_.rounds(kRoundsOfTenSeconds);
  for (std::uint16_t shard = 0; shard < kShards; ++shard) {
    EXPECT_EQ(cluster_.leader(ShardId(shard)), shard);
  }
}

TEST_F(ReplacementTest, a_leader_that_cannot_send_its_snapshot_hands_the_group_over) {
  cluster_.server(1).members().cannot_send(group_of(kShard));  // That node does not lead.
  cluster_.rounds(10);
  EXPECT_EQ(cluster_.leader(kShard), 0U);

  cluster_.crash(1, 0);
  cluster_.server(0).members().cannot_send(group_of(kShard));
  cluster_.rounds(20);
  EXPECT_EQ(cluster_.leader(kShard), 2U);
}

TEST_F(ReplacementTest, a_node_reports_its_shards_as_lagging_while_it_has_no_leases) {
  const std::size_t away = a_follower_of_both();
  EXPECT_TRUE(report_of(away, away).lagging.empty());
  cluster_.cut_off(away, true);
  cluster_.rounds(kRoundsOfTenSeconds);
  EXPECT_EQ(report_of(away, away).lagging,
            (std::vector{group_of(ShardId(0)), group_of(ShardId(1)), group_of(ShardId(2))}));
  cluster_.cut_off(away, false);
  EXPECT_TRUE(cluster_.until([&] { return report_of(away, away).lagging.empty(); }));
}

// A node with the disk of another cluster may have the id of any member.
TEST_F(ReplacementTest, a_guest_that_reports_the_id_of_a_member_does_not_make_that_incomplete) {
  constexpr NodeId kGuest(std::uint64_t{1} << 63U);
  membership::Report report = report_of(2, 2);
  report.replicas.back() = membership::Condition::kLearns;
  cluster_.crash(2, 0);
  MembershipDriver& members = cluster_.server(0).members();
  const auto hear_from = [&](NodeId link, NodeId claimed) {
    report.node = claimed;
    members.connected({address_at(2), link, process(99).bytes});
    members.hear(address_at(2), process(99).bytes, report);
    cluster_.round();
    ASSERT_EQ(report_of(2, 0), report);
  };
  hear_from(kGuest, node_at(1));
  EXPECT_FALSE(members.is_incomplete(node_at(1)));
  hear_from(node_at(2), node_at(2));
  EXPECT_TRUE(members.is_incomplete(node_at(2)));
}

TEST_F(ReplacementTest, a_replica_with_a_damaged_retained_row_is_given_up_at_the_start) {
  const std::size_t node = a_follower_of_both();
  publish(5);
  ASSERT_EQ(cluster_.compare_all(), "");
  Disk& disk = cluster_.disk(node);
  cluster_.crash(node, disk.store.unsynced());
  storage::Batch batch;
  batch.put(storage::Table::kRetained,
            disk.store.scan(storage::Table::kRetained, {})->next().value().value().key,
            as_bytes("this is no sealed value"));
  disk.store.write(batch, storage::Sync::kYes);
  disk.may_be_damaged = true;

  cluster_.start(node);
  EXPECT_EQ(driver(node).find_group(group_of(kShard))->replica, kNoReplica);
  ASSERT_TRUE(becomes_whole());
  EXPECT_EQ(cluster_.metric(node, "godwit_replicas_renewed_total"), 1);
  EXPECT_EQ(cluster_.compare_all(), "");
  EXPECT_EQ(traffic_.acknowledged(), 5U);
  EXPECT_EQ(traffic_.missing(cluster_.server(node)), "");
}

TEST(EmptyNodes, found_a_cluster_only_when_all_of_them_answer) {
  ServerCluster cluster(1, {}, [](const records::Answer& /*answer*/) {}, 1);
  cluster.cut_off(2, true);
  cluster.rounds(kRoundsOfTenSeconds);
  EXPECT_FALSE(cluster.server(0).members().takes_part());
  EXPECT_EQ(cluster.server(0).members().wait(),
            (membership::Wait{membership::Obstacle::kSilent, address_at(2)}));
  cluster.cut_off(2, false);
  EXPECT_TRUE(cluster.until([&] { return cluster.is_whole(); })) << cluster.problem();
  EXPECT_EQ(cluster.server(0).members().wait(), std::nullopt);
}

}  // namespace
}  // namespace godwit::shard_server
