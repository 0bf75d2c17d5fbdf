// A follower that needs entries that the log no longer has catches up by a snapshot (P-15).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "cluster/replica/message_codec.h"
#include "tests/testkit/cluster_traffic.h"
#include "tests/testkit/server_cluster.h"
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

using replica::SnapshotRefusal;

constexpr ShardId kCopiedShard{1};

ServerLimits quick_limits() {
  ServerLimits limits;
  limits.unwritten_time_max = std::chrono::milliseconds(50);
  limits.snapshot_chunk_bytes = 600;
  return limits;
}

class SnapshotTest : public testing::Test {
 protected:
  SnapshotTest() { EXPECT_TRUE(agree()); }

  bool agree() {
    return cluster_.until([this] { return cluster_.agree(); });
  }
  // Opens, subscribes and ends sessions, and publishes messages that are stored.
  void be_busy(int rounds) {
    for (int round = 0; round < rounds; ++round) {
      const auto client = static_cast<std::size_t>(round % 3);
      traffic_.open(cluster_, kCopiedShard, client);
      traffic_.subscribe(cluster_, kCopiedShard, client, static_cast<std::size_t>(round % 4));
      traffic_.publish(cluster_, kCopiedShard);
      if (round % 7 == 0) {
        traffic_.end(cluster_, kCopiedShard, client);
      }
      cluster_.round();
    }
  }
  StateRows leaders_state() {
    return state_rows(cluster_.disk(cluster_.leader(kCopiedShard).value()), kCopiedShard);
  }
  std::size_t a_follower() { return (cluster_.leader(kCopiedShard).value() + 1) % kNodes; }
  // Cuts off a follower until it lacks entries that the other logs no longer have.
  std::size_t lose_a_follower() {
    be_busy(30);
    const std::size_t away = a_follower();
    cluster_.cut_off(away, true);
    cluster_.until([&] { return cluster_.leader(kCopiedShard).has_value(); });
    be_busy(60);
    cluster_.rounds(100);
    return away;
  }
  std::int64_t installed(std::size_t node) {
    return cluster_.metric(node, "godwit_snapshots_installed_total");
  }

  ClusterTraffic traffic_;
  ServerCluster cluster_{1, quick_limits(),
                         [this](const records::Answer& answer) { traffic_.hear(answer); }};
};

TEST_F(SnapshotTest, brings_back_who_was_away_for_longer_than_the_log) {
  const std::size_t away = lose_a_follower();
  EXPECT_EQ(installed(away), 0);
  cluster_.cut_off(away, false);
  ASSERT_TRUE(agree()) << cluster_.problem();
  EXPECT_GT(installed(away), 0);
  EXPECT_EQ(cluster_.compare_all(), "");
  EXPECT_GE(state_rows(cluster_.disk(away), kCopiedShard).size(), 90u);
  // The follower also keeps up afterwards.
  be_busy(10);
  ASSERT_TRUE(agree());
  EXPECT_EQ(cluster_.compare_all(), "");
  EXPECT_EQ(traffic_.missing(cluster_.server(away)), "");
}

// Otherwise the other nodes would drop the entries after a snapshot before it arrives, again and
// again.
TEST_F(SnapshotTest, needs_no_second_one_while_others_publish_on) {
  const std::size_t away = lose_a_follower();
  cluster_.cut_off(away, false);
  be_busy(400);
  EXPECT_EQ(installed(away), 1);
  ASSERT_TRUE(agree()) << cluster_.problem();
  EXPECT_EQ(installed(away), 1);
}

// The power fails after each round of the snapshot's transfer and installation. All, some or none
// of the unsynced writes survive.
TEST_F(SnapshotTest, leaves_the_old_state_or_the_new_one_whenever_power_fails) {
  cluster_.rounds(kRoundsOfTenSeconds);  // The shard reaches its home, and keeps that leader.
  const std::size_t away = lose_a_follower();
  const StateRows before = state_rows(cluster_.disk(away), kCopiedShard);
  int olds = 0;
  int news = 0;
  for (int crash = 0; crash < 90; ++crash) {
    cluster_.disk(away).store.write({}, storage::Sync::kYes);
    const StateRows last = state_rows(cluster_.disk(away), kCopiedShard);
    // The follower's process attaches meanwhile, which also changes the other replicas' state.
    std::vector<StateRows> afters{leaders_state()};
    cluster_.cut_off(away, false);
    for (int round = 0; round < 1 + crash / 3; ++round) {
      cluster_.round();
      afters.push_back(leaders_state());
    }
    const std::size_t unsynced = cluster_.disk(away).store.unsynced();
    cluster_.crash(away, unsynced * static_cast<std::size_t>(crash % 3) / 2);
    const StateRows now = state_rows(cluster_.disk(away), kCopiedShard);
    const bool is_new = std::ranges::find(afters, now) != afters.end();
    ASSERT_TRUE(now == last || is_new) << "crash " << crash << ": " << difference(now, afters[0]);
    olds += now == before ? 1 : 0;
    news += is_new ? 1 : 0;
    cluster_.start(away);
    ASSERT_EQ(cluster_.problem(), "");
    cluster_.cut_off(away, true);
    cluster_.rounds(1);
    ASSERT_EQ(leftover_rows(cluster_.disk(away), kCopiedShard), 0u) << "crash " << crash;
  }
  EXPECT_GT(olds, 0);
  EXPECT_GT(news, 0);
  cluster_.cut_off(away, false);
  ASSERT_TRUE(agree()) << cluster_.problem();
  EXPECT_EQ(cluster_.compare_all(), "");
}

// --- refused snapshots ---------------------------------------------------------------------------

class ArrivalTest : public SnapshotTest {
 protected:
  ArrivalTest() : away_(lose_a_follower()) {}

  static Bytes beginning(const raft::Message& message, std::uint64_t snapshot = 1) {
    Bytes chunk =
        replica::begin_chunk(replica::SnapshotId(snapshot), 0, replica::ChunkKind::kBegin);
    replica::encode(message, chunk);
    replica::seal_chunk(chunk);
    return chunk;
  }
  static Bytes end(std::uint64_t snapshot = 1) {
    Bytes chunk = replica::begin_chunk(replica::SnapshotId(snapshot), 1, replica::ChunkKind::kEnd);
    put_big_endian(chunk, 0, 8);
    replica::seal_chunk(chunk);
    return chunk;
  }
  // Returns a message from the shard's leader about a state that is newer than the follower's.
  raft::Message message() {
    const std::size_t leader = cluster_.leader(kCopiedShard).value();
    const raft::Raft& core = cluster_.server(leader).shards().core(kCopiedShard);
    return {group_of(kCopiedShard), raft::ReplicaId(leader + 1), raft::ReplicaId(away_ + 1),
            core.term(), raft::InstallSnapshot{.meta = {core.log().last(), core.configuration()}}};
  }
  // Returns the name of the error, or "" if the chunk was accepted.
  std::string receive(const Bytes& chunk, std::uint64_t from = 9) {
    const auto taken = cluster_.server(away_).receive_chunk(NodeId(from), chunk);
    return taken ? "" : std::string(replica::name_of(taken.error()));
  }

  const std::size_t away_;
};

TEST_F(ArrivalTest, refuses_what_is_for_somebody_else) {
  raft::Message wrong = message();
  wrong.to = raft::ReplicaId(77);
  EXPECT_EQ(receive(beginning(wrong)), "wrong_replica");
  wrong = message();
  wrong.group = raft::GroupId(1000);
  EXPECT_EQ(receive(beginning(wrong)), "wrong_replica");
  EXPECT_EQ(cluster_.metric(away_, "godwit_snapshots_refused_total"), 2);
}

TEST_F(ArrivalTest, refuses_what_is_older_than_what_is_here) {
  raft::Message old = message();
  old.term = raft::Term(0);
  EXPECT_EQ(receive(beginning(old)), "not_needed");
  old = message();
  std::get<raft::InstallSnapshot>(old.body).meta.last.index =
      cluster_.server(away_).shards().core(kCopiedShard).commit();
  EXPECT_EQ(receive(beginning(old)), "not_needed");
}

TEST_F(ArrivalTest, refuses_chunks_of_nobodys_snapshot) {
  EXPECT_EQ(receive(end()), "out_of_order");
  EXPECT_EQ(receive(beginning(message())), "");
  EXPECT_EQ(receive(end(2)), "out_of_order");
  EXPECT_EQ(receive(end(), 8), "out_of_order");
  cluster_.server(away_).unreachable(NodeId(9));
  EXPECT_EQ(receive(end()), "out_of_order");
}

// The whole snapshot has arrived, but its sender is no longer the leader.
TEST_F(ArrivalTest, removes_what_the_core_does_not_need) {
  const StateRows before = state_rows(cluster_.disk(away_), kCopiedShard);
  raft::Message message = this->message();
  message.to = raft::ReplicaId(away_ + 1);
  ASSERT_EQ(receive(beginning(message)), "");
  // Meanwhile the follower hears of a later term.
  raft::Message later = message;
  later.term = raft::next(message.term);
  later.body = raft::Heartbeat{};
  replica::Frame frame;
  frame.messages.push_back(later);
  cluster_.server(away_).receive(NodeId(9), std::move(frame));
  EXPECT_EQ(receive(end()), "");
  cluster_.rounds(3);
  EXPECT_EQ(installed(away_), 0);
  EXPECT_EQ(state_rows(cluster_.disk(away_), kCopiedShard), before);
  EXPECT_EQ(leftover_rows(cluster_.disk(away_), kCopiedShard), 0u);
}

}  // namespace
}  // namespace godwit::shard_server
