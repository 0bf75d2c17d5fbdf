#include "cluster/membership/membership.h"

#include <gtest/gtest.h>

#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

constexpr ProcessId kReached{std::byte{1}};
constexpr ProcessId kOtherProcess{std::byte{2}};

class MembershipTest : public testing::Test, private Random {
 protected:
  // Starts a process that has reached the processes at both other places.
  void start(const Address& place, std::uint64_t its_disk, const Record& record = {},
             bool has_remains = false) {
    node_.emplace(Self{kShape, place, disk(its_disk), has_remains}, record,
                  static_cast<Random&>(*this));
    for (const Address& other : {kFirst, kSecond, kThird}) {
      if (other != place) {
        node_->connected(other, kReached);
      }
    }
  }
  void start_founder(const Address& place, const State& state = founded()) {
    const NodeId id = founded().find(place)->id;
    start(place, id.value(), {state.foundation, id, state});
    see(raft::ReplicaId(id.value()), Condition::kVotes);
  }
  void see(raft::ReplicaId id, Condition condition) {
    node_->see({std::vector(kShape.groups, LocalReplica{id, condition})}, now_);
  }
  // Both replicas but that of the group 1 are those of a founder, and vote.
  void see_in_group_one(const LocalReplica& replica) {
    const LocalReplica whole{raft::ReplicaId(node_->record().node.value()), Condition::kVotes};
    node_->see({{whole, replica, whole}}, now_);
  }
  void hear(const Address& from, const Peer& peer) { node_->hear(from, kReached, peer.report); }
  void hear_upgraded(const Address& from, std::uint32_t promised_level = 0) {
    Peer peer = member(founded(), from);
    peer.report.known_level = kNewestLevel;
    peer.report.promised_level = promised_level;
    hear(from, peer);
    see(raft::ReplicaId(node_->record().node.value()), Condition::kVotes);
  }
  void hear_state(const Address& from, const State& state, const ProcessId& process = kReached) {
    Report report = member(state, from).report;
    report.state = state;
    node_->hear(from, process, report);
  }
  Change write() {
    Change change = node_->take_change().value();
    node_->written();
    return change;
  }
  [[nodiscard]] Peer seen_at(const Address& place) const { return node_->peers().at(place); }
  [[nodiscard]] Report own() const { return seen_at(node_->self().address).report; }
  std::vector<Address> reported_to() {
    std::vector<Address> places;
    for (const auto& one : node_->take_reports(now_)) {
      places.push_back(one.first);
    }
    return places;
  }
  // Returns the next state, in which the first node has `replica` in the group 1.
  [[nodiscard]] State renewed_with(raft::ReplicaId replica) const {
    State state = node_->record().state.value();
    ++state.version;
    state.placement[1] = configuration({{replica, NodeId(1)}, replica_at(2, 2), replica_at(3, 3)});
    return state;
  }

  const std::vector<raft::GroupId> all_groups_{raft::GroupId(0), raft::GroupId(1),
                                               raft::GroupId(2)};
  Instant now_{std::chrono::hours(1)};
  std::optional<Membership> node_;

 private:
  [[nodiscard]] std::uint64_t next_u64() override { return random_(); }
  std::mt19937_64 random_{1};
};

// --- founding and admission ----------------------------------------------------------------------

// A pledge that a crash could take back would let two foundations count on one node.
TEST_F(MembershipTest, reports_a_pledge_only_when_it_is_written) {
  const Foundation offer = founded().foundation;
  start(kSecond, 2);
  hear(kFirst, applicant(1, offer));
  hear(kThird, applicant(3));
  EXPECT_EQ(reported_to().size(), 2U);
  EXPECT_EQ(node_->take_change().value().record, Record{.pledge = offer});
  EXPECT_FALSE(node_->take_change());
  EXPECT_TRUE(reported_to().empty());
  EXPECT_EQ(node_->record(), Record());
  node_->written();
  EXPECT_EQ(node_->take_reports(now_).at(0).second.foundation, offer);
  EXPECT_FALSE(node_->take_change());
}

TEST_F(MembershipTest, founds_with_one_write_and_shows_the_state_only_after_it) {
  const Foundation offer = founded().foundation;
  start(kFirst, 1, {.pledge = offer});
  hear(kSecond, applicant(2, offer));
  EXPECT_FALSE(node_->take_change());
  EXPECT_EQ(node_->decide().wait, (Wait{Obstacle::kSilent, kThird}));
  hear(kThird, applicant(3, offer));
  const Change change = node_->take_change().value();
  EXPECT_EQ(change.record, (Record{offer, NodeId(1), founded()}));
  EXPECT_EQ(change.groups, all_groups_);
  EXPECT_EQ(change.replica, raft::ReplicaId(1));
  const Report before = node_->take_reports(now_).at(0).second;
  EXPECT_TRUE(before.is_applicant());
  EXPECT_FALSE(before.state);
  node_->written();
  EXPECT_EQ(node_->take_reports(now_).at(0).second.state, founded());
}

TEST_F(MembershipTest, becomes_a_founder_only_of_what_it_has_pledged) {
  start(kSecond, 2, {.pledge = {2, disk(7)}});
  hear_state(kFirst, founded());
  EXPECT_FALSE(node_->take_change());
  start(kSecond, 2, {.pledge = founded().foundation});
  hear_state(kFirst, founded());
  EXPECT_EQ(write().replica, raft::ReplicaId(2));
  EXPECT_EQ(own().node, NodeId(2));
}

TEST_F(MembershipTest, offers_no_foundation_beside_a_member) {
  start(kFirst, 9);
  hear(kSecond, applicant(8));
  hear(kThird, member(founded(), kThird));
  EXPECT_FALSE(node_->take_change());
  hear_state(kThird, founded());
  EXPECT_FALSE(node_->take_change());
  EXPECT_FALSE(node_->decide().next);
  EXPECT_EQ(node_->decide().wait.value().obstacle, Obstacle::kEmpty);
}

TEST_F(MembershipTest, takes_the_place_and_the_replicas_that_the_plan_gives_it) {
  start(kThird, 9, {}, true);
  EXPECT_TRUE(own().has_remains);
  Peers view = members(founded());
  view[kThird].report = own();
  const State admitted = plan(founded(), view, kShape).next.value();
  hear_state(kFirst, founded());
  hear_state(kSecond, admitted);
  const Change change = write();
  EXPECT_EQ(change.record, (Record{.node = NodeId(4), .state = admitted}));
  EXPECT_EQ(change.groups, all_groups_);
  EXPECT_EQ(change.replica, view[kThird].report.spare);
  EXPECT_FALSE(own().has_remains);
}

// P-13: the process that drew the id may have made the replicas, and acknowledged entries.
TEST_F(MembershipTest, makes_no_replica_under_the_spare_id_of_an_earlier_process) {
  start(kThird, 9);
  hear_state(kFirst, with_third_replaced());
  const Change change = write();
  EXPECT_EQ(change.record.node, NodeId(4));
  EXPECT_TRUE(change.groups.empty());
}

// --- renewal -------------------------------------------------------------------------------------

TEST_F(MembershipTest, makes_no_lost_replica_again_under_the_id_of_a_founder) {
  start_founder(kFirst);
  see({}, Condition::kMissing);
  EXPECT_FALSE(node_->take_change());
}

TEST_F(MembershipTest, never_uses_a_spare_id_again_when_its_replica_is_lost) {
  start_founder(kFirst);
  see_in_group_one({});
  const raft::ReplicaId spare = own().spare;
  node_->learn(renewed_with(spare));
  const Change change = write();
  EXPECT_EQ(change.groups, std::vector{raft::GroupId(1)});
  EXPECT_EQ(change.replica, spare);
  see_in_group_one({spare, Condition::kLearns});
  EXPECT_FALSE(node_->take_change());

  see_in_group_one({spare, Condition::kMissing});
  EXPECT_FALSE(node_->take_change());
  EXPECT_NE(own().spare, spare);
  node_->learn(renewed_with(own().spare));
  EXPECT_EQ(write().replica, own().spare);
}

TEST_F(MembershipTest, misses_a_replica_that_the_placement_does_not_name) {
  start_founder(kFirst);
  node_->learn(renewed_with(raft::ReplicaId(77)));
  EXPECT_TRUE(write().groups.empty());
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_EQ(own().replicas,
            (std::vector{Condition::kVotes, Condition::kMissing, Condition::kVotes}));
}

TEST_F(MembershipTest, records_that_it_was_replaced_and_makes_nothing) {
  start_founder(kThird);
  hear_state(kFirst, with_third_replaced());
  EXPECT_FALSE(node_->record().is_replaced());
  EXPECT_TRUE(write().groups.empty());
  EXPECT_TRUE(node_->record().is_replaced());
  see(raft::ReplicaId(3), Condition::kVotes);
  EXPECT_FALSE(node_->take_change());
}

TEST_F(MembershipTest, makes_no_replica_over_the_data_that_it_brings) {
  start(kFirst, 1, {.has_data = true});
  hear(kSecond, applicant(2));
  hear(kThird, applicant(3));
  const Change change = write();
  EXPECT_EQ(change.record.node, NodeId(1));
  EXPECT_FALSE(change.record.has_data);
  EXPECT_TRUE(change.groups.empty());
}

// Readiness must not flap when a vote is on its way to a whole replica.
TEST_F(MembershipTest, counts_a_replica_that_awaits_a_vote_as_whole_only_if_it_was_before) {
  start(kThird, 9, {.node = NodeId(4), .state = with_third_replaced()});
  see(raft::ReplicaId(109), Condition::kFollows);
  EXPECT_EQ(own().replicas[1], Condition::kLearns);
  see(raft::ReplicaId(109), Condition::kVotes);
  see(raft::ReplicaId(109), Condition::kFollows);
  EXPECT_EQ(own().replicas[1], Condition::kFollows);
}

// --- other addresses -----------------------------------------------------------------------------

TEST_F(MembershipTest, dials_a_bounded_number_of_strangers_and_forgets_those_that_fall_silent) {
  start_founder(kFirst);
  for (std::size_t number = 0; number < 2 * kStrangersMax; ++number) {
    hear("x:" + std::to_string(number), applicant(9));
  }
  node_->connected("x:0", kReached);
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_EQ(node_->addresses().size(), 2 + kStrangersMax);
  now_ += 2 * Links::kRepeatInterval;
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_EQ(node_->addresses(), (std::vector<Address>{kSecond, kThird, "x:0"}));
}

TEST_F(MembershipTest, of_an_applicant_dials_the_members_that_a_seed_names) {
  start(kFifth, 9);
  hear_state(kFirst, with_added(kFourth));
  see({}, Condition::kMissing);
  EXPECT_EQ(node_->addresses(), (std::vector{kFirst, kSecond, kThird, kFourth}));
}

TEST_F(MembershipTest, takes_a_member_for_gone_after_long_silence_or_at_once_if_it_has_stopped) {
  start_founder(kFirst);
  Peer stopping = member(founded(), kThird);
  stopping.report.is_stopping = true;
  hear(kThird, stopping);
  node_->disconnected(kThird, Contact::kSilent);
  now_ += node_->self().patience - Duration(1);
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_FALSE(seen_at(kSecond).is_gone);
  EXPECT_TRUE(seen_at(kThird).is_gone);
  now_ += Duration(1);
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_TRUE(seen_at(kSecond).is_gone);
}

TEST_F(MembershipTest, asks_for_a_removal_and_a_level_for_a_limited_time) {
  start_founder(kFirst);
  node_->ask_for({NodeId(3), true}, now_);
  node_->ask_for_level(now_);
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_EQ(own().removal, (Removal{NodeId(3), true}));
  EXPECT_TRUE(own().needs_level);
  now_ += Membership::kRemovalPatience;
  see(raft::ReplicaId(1), Condition::kVotes);
  EXPECT_FALSE(own().removal);
  EXPECT_FALSE(own().needs_level);
}

TEST_F(MembershipTest, promises_the_level_only_if_all_know_it_and_reports_that_once_it_is_written) {
  start_founder(kFirst);
  hear_upgraded(kSecond);
  node_->promise_level(kNewestLevel);
  hear(kThird, member(founded(), kThird));
  node_->promise_level(kNewestLevel);
  hear_upgraded(kThird);
  EXPECT_EQ(node_->level_to_mark(), 0U);  // A refused request is forgotten.
  node_->promise_level(kNewestLevel);
  EXPECT_EQ(node_->level_to_mark(), kNewestLevel);
  EXPECT_EQ(own().promised_level, 0U);
  start(kFirst, 1, write().record);
  EXPECT_EQ(own().promised_level, kNewestLevel);
}

TEST_F(MembershipTest, follows_the_promise_of_another_member_when_all_know_the_level) {
  start_founder(kFirst);
  hear_upgraded(kSecond, kNewestLevel);
  EXPECT_EQ(node_->level_to_mark(), 0U);
  hear_upgraded(kThird);
  EXPECT_EQ(write().record.promised_level, kNewestLevel);
}

TEST_F(MembershipTest, passes_a_state_only_to_nodes_that_know_its_level) {
  start_founder(kFirst, with_level_raised());
  hear_upgraded(kSecond);
  hear(kThird, applicant(9));
  const auto reports = node_->take_reports(now_);
  EXPECT_EQ(reports.at(0).second.state, with_level_raised());
  EXPECT_FALSE(reports.at(1).second.state);
}

// --- the reports of this node --------------------------------------------------------------------

TEST_F(MembershipTest, reports_only_on_a_change_or_after_the_repeat_interval) {
  const std::vector both{kSecond, kThird};
  start_founder(kFirst);
  const std::uint64_t number = node_->take_reports(now_).back().second.number;
  now_ += Links::kRepeatInterval - Duration(1);
  EXPECT_TRUE(reported_to().empty());
  now_ += Duration(1);
  EXPECT_GT(node_->take_reports(now_).at(0).second.number, number);
  EXPECT_TRUE(reported_to().empty());
  see(raft::ReplicaId(1), Condition::kLearns);
  EXPECT_EQ(reported_to(), both);
}

TEST_F(MembershipTest, reports_again_after_a_loss_or_to_a_new_process_and_never_to_the_absent) {
  start_founder(kFirst);
  node_->disconnected(kThird, Contact::kOutdated);
  EXPECT_EQ(reported_to(), std::vector{kSecond});
  node_->disconnected(kThird, Contact::kSilent);  // It may come back with the same version.
  EXPECT_EQ(seen_at(kThird).contact, Contact::kOutdated);
  node_->lost(kSecond);
  EXPECT_EQ(reported_to(), std::vector{kSecond});
  node_->connected(kSecond, kOtherProcess);
  EXPECT_EQ(reported_to(), std::vector{kSecond});
}

TEST_F(MembershipTest, shows_its_state_only_to_a_node_that_is_behind) {
  start_founder(kFirst, with_third_replaced());
  hear(kSecond, member(with_third_replaced(), kSecond));
  hear(kThird, applicant(9));
  const auto reports = node_->take_reports(now_);
  EXPECT_FALSE(reports.at(0).second.state);
  EXPECT_EQ(reports.at(1).second.state, with_third_replaced());
  EXPECT_EQ(own().reached, std::vector{NodeId(2)});
}

TEST_F(MembershipTest, reports_the_groups_whose_replicas_lag) {
  start_founder(kFirst);
  EXPECT_TRUE(node_->take_reports(now_).at(0).second.lagging.empty());
  see_in_group_one({raft::ReplicaId(1), Condition::kVotes, true});
  EXPECT_EQ(node_->take_reports(now_).at(0).second.lagging, std::vector{raft::GroupId(1)});
}

// --- the reports of others -----------------------------------------------------------------------

TEST_F(MembershipTest, ignores_a_report_that_a_later_one_has_overtaken) {
  start_founder(kFirst);
  Peer second = member(founded(), kSecond);
  second.report.number = 5;
  hear(kSecond, second);
  hear(kSecond, applicant(2));
  EXPECT_EQ(seen_at(kSecond).report, second.report);

  node_->connected(kSecond, kOtherProcess);  // A new process counts from the beginning.
  EXPECT_EQ(seen_at(kSecond).contact, Contact::kSilent);
  node_->hear(kSecond, kOtherProcess, applicant(8).report);
  EXPECT_EQ(seen_at(kSecond).report, applicant(8).report);
}

TEST_F(MembershipTest, gives_nothing_to_a_process_that_only_claims_a_name) {
  start_founder(kFirst);
  hear(kSecond, member(founded(), kSecond));
  node_->hear(kThird, kOtherProcess, applicant(9).report);
  EXPECT_FALSE(node_->decide().next);
  hear(kThird, member(founded(), kThird));
  node_->hear(kThird, kOtherProcess, applicant(9).report);
  EXPECT_FALSE(node_->decide().next);
  EXPECT_EQ(seen_at(kThird).report.node, NodeId(3));
}

TEST_F(MembershipTest, keeps_a_report_until_it_has_reached_the_sender) {
  start_founder(kFirst);
  hear(kSecond, member(founded(), kSecond));
  node_->disconnected(kThird, Contact::kSilent);
  node_->hear(kThird, kOtherProcess, applicant(9).report);
  EXPECT_FALSE(node_->decide().next);
  node_->connected(kThird, kOtherProcess);
  EXPECT_EQ(node_->decide().next, with_third_replaced());
}

TEST_F(MembershipTest, takes_no_state_from_a_process_until_it_has_reached_that) {
  start_founder(kFirst);
  hear_state(kSecond, with_third_replaced(), kOtherProcess);
  EXPECT_FALSE(node_->take_change());
  node_->disconnected(kSecond, Contact::kSilent);
  hear_state(kSecond, with_third_replaced(), kOtherProcess);
  EXPECT_FALSE(node_->take_change());
  node_->connected(kSecond, kOtherProcess);
  EXPECT_EQ(write().record.state, with_third_replaced());
}

TEST_F(MembershipTest, names_its_own_place_if_both_others_are_of_another_cluster) {
  const State theirs = founded({1, disk(7)});
  start_founder(kThird);
  hear(kFirst, member(theirs, kFirst));
  EXPECT_EQ(node_->decide().wait, (Wait{Obstacle::kOtherCluster, kFirst}));
  hear(kSecond, member(theirs, kSecond));
  EXPECT_EQ(node_->decide().wait, (Wait{Obstacle::kOtherCluster, kThird}));
}

TEST_F(MembershipTest, takes_no_state_that_is_older_or_of_another_foundation) {
  start_founder(kFirst);
  hear_state(kSecond, with_third_replaced(founded({1, disk(7)})));
  EXPECT_FALSE(node_->take_change());
  EXPECT_EQ(node_->decide().wait, (Wait{Obstacle::kOtherCluster, kSecond}));
  hear_state(kSecond, with_third_replaced());
  node_->learn(founded());
  EXPECT_EQ(write().record.state, with_third_replaced());
}

TEST_F(MembershipTest, tells_clusters_from_before_the_meta_group_apart_by_their_disks) {
  start_founder(kFirst, founded({}));
  State foreign = with_third_replaced(founded({}));
  foreign.nodes[0].disk = disk(11);
  foreign.nodes[1].disk = disk(12);
  hear_state(kSecond, foreign);
  EXPECT_FALSE(node_->take_change());
  hear_state(kThird, with_third_replaced(founded({})));
  EXPECT_EQ(write().record.state, with_third_replaced(founded({})));
}

}  // namespace
}  // namespace godwit::membership
