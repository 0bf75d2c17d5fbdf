// These tests check when a leader sends a snapshot, and how many it sends at a time.
#include "cluster/replica/snapshots/snapshot_queue.h"

#include <gtest/gtest.h>

#include <optional>
#include <utility>
#include <vector>

#include "cluster/replica/driver.h"

namespace godwit::replica {
namespace {

SnapshotQueue::Item wanted(std::uint32_t group, std::uint64_t node) {
  return {raft::GroupId(group), raft::ReplicaId(node), NodeId(node)};
}

TEST(SnapshotQueue, limits_each_node_by_itself_and_keeps_the_order) {
  SnapshotQueue queue(2);
  for (const auto& item : {wanted(1, 2), wanted(2, 2), wanted(3, 2), wanted(4, 2), wanted(1, 3)}) {
    queue.add(item);
  }
  EXPECT_EQ(queue.take(), wanted(1, 2));
  EXPECT_EQ(queue.take(), wanted(2, 2));
  EXPECT_EQ(queue.take(), wanted(1, 3));
  queue.end(raft::GroupId(1), raft::ReplicaId(3));
  queue.end(raft::GroupId(4), raft::ReplicaId(2));  // That one is not on its way.
  EXPECT_EQ(queue.take(), std::nullopt);
  queue.end(raft::GroupId(2), raft::ReplicaId(2));
  EXPECT_EQ(queue.take(), wanted(3, 2));
  EXPECT_EQ(queue.take(), std::nullopt);
}

TEST(SnapshotQueue, holds_a_snapshot_once_however_often_it_is_wanted) {
  SnapshotQueue queue(2);
  queue.add(wanted(1, 2));
  queue.add(wanted(1, 2));
  EXPECT_EQ(queue.take(), wanted(1, 2));
  EXPECT_EQ(queue.take(), std::nullopt);
}

TEST(SnapshotQueue, lets_a_snapshot_that_is_wanted_again_keep_its_turn) {
  SnapshotQueue queue(1);
  queue.add(wanted(1, 2));
  queue.add(wanted(2, 2));
  EXPECT_EQ(queue.take(), wanted(1, 2));
  queue.add(wanted(1, 2));
  EXPECT_EQ(queue.take(), wanted(1, 2));
  EXPECT_EQ(queue.take(), std::nullopt);
}

// This node is the only voter of each group, and the node 2 has a learner of each.
class FillingDriverTest : public testing::Test,
                          public Transport,
                          public LogStore,
                          public StateMachine,
                          public Observer,
                          public Clock,
                          public Random {
 protected:
  using Groups = std::vector<std::uint32_t>;
  static constexpr std::size_t kReplayed = 10'000;
  static constexpr raft::ReplicaId kLearner{2};

  static raft::SnapshotMeta stored() {
    return {{raft::Term(1), raft::LogIndex(5)},
            raft::Configuration::make(
                {.voters = {{raft::ReplicaId(1), NodeId(1)}}, .learners = {{kLearner, NodeId(2)}}})
                .value()};
  }
  // Leads the groups from 1 to `count`, whose learners say that their logs end at `end`.
  void lead(std::uint32_t count, std::size_t log_bytes, raft::LogPosition end = {}) {
    for (std::uint32_t group = 1; group <= count; ++group) {
      driver_.add(
          {raft::GroupId(group), raft::ReplicaId(1)},
          {.hard_state = {.term = raft::Term(1)}, .applied = stored(), .old_log_bytes = log_bytes});
    }
    now_ += std::chrono::seconds(2);
    for (int turn = 0; turn < 5; ++turn) {
      driver_.turn();
      for (const WriteNumber number : std::exchange(writes_, {})) {
        driver_.written(number);
      }
      for (const raft::Message& message : std::exchange(messages_, {})) {
        if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
          const raft::AppendReply reply{.round = append->round,
                                        .last = end.index,
                                        .rejection = {{append->previous.index, end}}};
          driver_.receive(
              NodeId(2),
              {.messages = {{message.group, kLearner, message.from, message.term, reply}}});
        }
      }
    }
  }
  void end_snapshot(std::uint32_t group, std::optional<raft::LogPosition> sent) {
    driver_.snapshot_sent(raft::GroupId(group), kLearner, sent);
    driver_.turn();
  }

  void send(NodeId /*to*/, Frame frame) override {
    messages_.insert(messages_.end(), frame.messages.begin(), frame.messages.end());
  }
  void send_snapshot(NodeId /*to*/, raft::Message message) override {
    snapshots_.push_back(message.group.value());
  }
  void write(WriteNumber number, std::vector<GroupWrite> /*writes*/) override {
    writes_.push_back(number);
  }
  void fetch(raft::GroupId group, const raft::Fetch& /*fetch*/) override {
    fetches_.push_back(group.value());
  }
  void compact(raft::GroupId /*group*/, raft::LogIndex /*last*/) override {}
  void mark(raft::GroupId /*group*/, raft::LogPosition /*durable*/) override {}
  void apply(raft::GroupId /*group*/, const raft::Entry& /*entry*/,
             const raft::Configuration& /*configuration*/) override {}
  raft::LogIndex durable(raft::GroupId /*group*/) override { return {}; }
  std::optional<raft::InstallSnapshot> snapshot(raft::GroupId /*group*/) override {
    return raft::InstallSnapshot{.meta = stored()};
  }
  void install(raft::GroupId /*group*/, const raft::InstallSnapshot& /*snapshot*/) override {}
  void role_changed(raft::GroupId /*group*/, const raft::RoleChange& /*change*/) override {}
  void read_ready(raft::GroupId /*group*/, raft::ReadToken /*token*/) override {}
  void read_lost(raft::GroupId /*group*/, raft::ReadToken /*token*/) override {}
  [[nodiscard]] Instant now() const override { return now_; }
  [[nodiscard]] std::uint64_t next_u64() override { return 0; }

  MetricSheet sheet_;
  raft::Probe probe_{sheet_};
  Instant now_{};
  Driver driver_{{*this, *this, *this, *this, *this, *this, probe_},
                 {.snapshots_max = 2, .replayed_bytes_max = kReplayed}};
  std::vector<WriteNumber> writes_;
  std::vector<raft::Message> messages_;
  Groups snapshots_;
  Groups fetches_;
};

TEST_F(FillingDriverTest, replays_a_short_log_to_an_empty_follower) {
  lead(1, kReplayed / 2);
  EXPECT_EQ(fetches_, Groups{1});
  EXPECT_EQ(snapshots_, Groups());
}

TEST_F(FillingDriverTest, sends_an_empty_follower_a_snapshot_in_place_of_a_long_log) {
  lead(1, kReplayed + 1);
  EXPECT_EQ(fetches_, Groups());
  EXPECT_EQ(snapshots_, Groups{1});
}

TEST_F(FillingDriverTest, replays_a_long_log_to_a_follower_that_has_its_beginning) {
  lead(1, kReplayed + 1, {raft::Term(1), raft::LogIndex(2)});
  EXPECT_EQ(fetches_, Groups{1});
  EXPECT_EQ(snapshots_, Groups());
}

TEST_F(FillingDriverTest, sends_the_next_snapshot_when_one_has_arrived_or_failed) {
  lead(4, kReplayed + 1);
  EXPECT_EQ(snapshots_, (Groups{1, 2}));
  end_snapshot(2, stored().last);
  EXPECT_EQ(snapshots_, (Groups{1, 2, 3}));
  end_snapshot(1, std::nullopt);
  EXPECT_EQ(snapshots_, (Groups{1, 2, 3, 4}));
}

// The follower would refuse the same snapshot for ever, and the log is too long to be replayed.
TEST_F(FillingDriverTest, replicates_to_a_follower_that_has_a_snapshot_which_seemed_to_fail) {
  const raft::GroupId group(1);
  lead(1, kReplayed + 1);
  const raft::Raft& core = *driver_.find(group);
  const auto state = [&] { return driver_.find_group(group)->peer_of(kLearner)->state(); };
  ASSERT_EQ(core.log().first_on_disk(), raft::LogIndex(1));
  end_snapshot(1, std::nullopt);
  ASSERT_EQ(state(), raft::ProgressState::kProbe);

  const raft::LogIndex last = stored().last.index;
  const raft::HeartbeatReply reply{core.leader()->rounds().current(), last, last, last};
  driver_.receive(NodeId(2),
                  {.messages = {{group, kLearner, raft::ReplicaId(1), core.term(), reply}}});
  driver_.turn();
  EXPECT_EQ(state(), raft::ProgressState::kReplicate);
  EXPECT_EQ(snapshots_, Groups{1});
}

TEST_F(FillingDriverTest, skips_the_snapshot_of_a_group_that_was_removed_while_it_waited) {
  lead(4, kReplayed + 1);
  driver_.remove(raft::GroupId(3));
  end_snapshot(1, stored().last);
  EXPECT_EQ(snapshots_, (Groups{1, 2, 4}));
}

}  // namespace
}  // namespace godwit::replica
