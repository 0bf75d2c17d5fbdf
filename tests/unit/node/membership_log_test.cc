#include "broker/node/shards/membership_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "tests/unit/node/store_kit.h"

namespace godwit::node {
namespace {

class MembershipLogTest : public testing::Test {
 protected:
  // Returns the lines since the last call.
  std::string news() { return lines_.text().substr(std::exchange(read_, lines_.text().size())); }
  // Matches one line with this beginning.
  static testing::Matcher<std::string> line(const std::string& beginning) {
    return testing::AllOf(testing::StartsWith(beginning), testing::Contains('\n').Times(1));
  }
  static membership::Record record_of(std::uint64_t node, bool is_third_replaced) {
    membership::State state = membership::first_state({}, std::array<membership::DiskId, 3>{},
                                                      {{"a:1", "b:1", "c:1"}, 1});
    state.nodes.back().id = NodeId(is_third_replaced ? 4 : 3);
    return {.node = NodeId(node), .state = std::move(state)};
  }
  // Shows three replicas, of which `voting` vote and the others are being copied.
  void copy(std::size_t voting, std::uint64_t bytes, int seconds) {
    membership::Report own{.replicas = std::vector(voting, membership::Condition::kVotes),
                           .copied_bytes = bytes};
    own.replicas.resize(3, membership::Condition::kReceives);
    log_.look(own, now_ + std::chrono::seconds(seconds));
  }

  const Instant now_{std::chrono::hours(1)};
  testkit::Lines lines_;
  std::size_t read_ = 0;
  MembershipLog log_{Log(lines_)};
};

TEST_F(MembershipLogTest, says_when_a_cluster_forms_and_nothing_of_a_pledge) {
  log_.start({});
  EXPECT_THAT(news(), line("event=cluster_forming "));
  log_.changed({.pledge = {.ballot = 1}});
  EXPECT_EQ(news(), "");
  log_.changed(record_of(3, false));
  EXPECT_EQ(news(), "event=cluster_formed nodes=3\n");
}

TEST_F(MembershipLogTest, says_that_a_store_has_remains_instead_of_no_data) {
  log_.start({}, true);
  EXPECT_THAT(news(), line("event=store_has_remains "));
}

TEST_F(MembershipLogTest, says_that_edge_nodes_come_and_go) {
  membership::Record record = record_of(1, false);
  log_.start(record);
  record.state->edges.push_back({.id = NodeId(kFirstEdgeNode), .address = "e:1"});
  log_.changed(record);
  EXPECT_THAT(news(), line("event=edge_added address=e:1 "));
  log_.changed(record_of(1, false));
  EXPECT_THAT(news(), line("event=edge_removed address=e:1 "));
}

TEST_F(MembershipLogTest, says_that_this_node_is_admitted) {
  log_.changed(record_of(4, true));
  EXPECT_THAT(news(), line("event=node_admitted id=4 "));
}

TEST_F(MembershipLogTest, says_once_that_another_node_is_replaced) {
  log_.start(record_of(1, false));
  log_.changed(record_of(1, true));
  log_.changed(record_of(1, true));
  EXPECT_EQ(news(), "event=node_replaced address=c:1 former_id=3 id=4\n");
}

TEST_F(MembershipLogTest, has_one_line_for_all_damaged_replicas) {
  std::vector<shard_server::FoundReplica> replicas(4);
  log_.found(replicas);
  EXPECT_EQ(news(), "");
  replicas[2] = {.group = raft::GroupId(2), .damage = "torn"};
  replicas[3] = {.group = raft::GroupId(3), .damage = "lost"};
  log_.found(replicas);
  EXPECT_THAT(news(), line("event=replicas_damaged count=2 first=\"shard 1\" what=torn "));
}

TEST_F(MembershipLogTest, names_a_new_wait_at_once_and_a_lasting_one_each_minute) {
  const membership::Wait silent{membership::Obstacle::kSilent, "b:1"};
  const auto of_silence = line("event=cluster_waits reason=silent address=b:1 detail=\"b:1 does");
  log_.look(silent, now_);
  EXPECT_THAT(news(), of_silence);
  const Instant later = now_ + MembershipLog::kWaitInterval;
  log_.look(silent, later - Duration(1));
  EXPECT_EQ(news(), "");
  log_.look(silent, later);
  EXPECT_THAT(news(), of_silence);
  log_.look(std::nullopt, later);
  EXPECT_EQ(news(), "");
  log_.look(silent, later);
  EXPECT_THAT(news(), of_silence);
  log_.look(membership::Wait{membership::Obstacle::kEmpty, "c:1"}, later);
  EXPECT_THAT(news(), line("event=cluster_waits reason=empty address=c:1 "));
}

TEST_F(MembershipLogTest, shows_the_progress_of_a_copy_and_counts_from_its_start) {
  log_.look(membership::Report{.replicas = {membership::Condition::kMissing}}, now_);
  copy(3, 100, 0);
  EXPECT_EQ(news(), "");
  copy(1, 100, 1);
  copy(1, 200, 5);
  EXPECT_EQ(news(), "event=copy_started replicas=2\n");
  copy(2, 400, 6);
  copy(2, 500, 7);
  EXPECT_EQ(news(), "event=copy_progress whole=2 voting=2 replicas=3 bytes=300 seconds=5\n");
  copy(3, 600, 8);
  copy(3, 600, 20);
  EXPECT_EQ(news(), "event=copy_finished bytes=500 seconds=7\n");
}

}  // namespace
}  // namespace godwit::node
