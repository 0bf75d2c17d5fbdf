// These tests check the order in which a driver performs its cores' work. tests/sim/raft covers the
// rest.
#include "cluster/replica/driver.h"

#include "cluster/replica/disk/end_marker.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace godwit::replica {
namespace {

using raft::GroupId;
using raft::LogIndex;
using raft::ReplicaId;

class DriverTest : public testing::Test,
                   public Transport,
                   public LogStore,
                   public StateMachine,
                   public Observer,
                   public Clock,
                   public Random {
 protected:
  DriverTest() : driver_({*this, *this, *this, *this, *this, *this, probe_}, {}) {}

  static raft::Configuration voters(std::initializer_list<std::uint64_t> ids) {
    raft::Configuration::Parts parts;
    for (const std::uint64_t id : ids) {
      parts.voters.push_back({ReplicaId(id), NodeId(id)});
    }
    return raft::Configuration::make(std::move(parts)).value();
  }
  void add(std::uint32_t group, std::initializer_list<std::uint64_t> ids) {
    driver_.add({GroupId(group), ReplicaId(1)}, {.applied = {{}, voters(ids)}});
  }
  void pass(Duration time) {
    now_ += time;
    driver_.turn();
  }
  // Makes all writes so far durable, then runs a turn.
  void write_all() {
    for (const WriteNumber number : std::exchange(writes_, {})) {
      driver_.written(number);
    }
    driver_.turn();
  }

  // Writes `count` entries of 1 MiB each to a group with one voter.
  void write_mebibytes(std::uint64_t count) {
    pass(std::chrono::seconds(2));
    write_all();
    for (std::uint64_t entry = 0; entry < count; ++entry) {
      const raft::Payload large = raft::make_payload(Bytes(std::size_t{1} << 20U));
      ASSERT_TRUE(driver_.propose(GroupId(1), std::array{large}));
      driver_.turn();
      while (!writes_.empty() || driver_.has_work()) {
        write_all();
      }
    }
  }

  void send(NodeId to, Frame frame) override { frames_.emplace_back(to, std::move(frame)); }
  void send_snapshot(NodeId /*to*/, raft::Message /*message*/) override {}
  void write(WriteNumber number, std::vector<GroupWrite> writes) override {
    writes_.push_back(number);
    groups_written_.push_back(writes.size());
  }
  void fetch(GroupId /*group*/, const raft::Fetch& /*fetch*/) override {}
  void compact(GroupId /*group*/, LogIndex last) override { compacted_ = last; }
  void mark(GroupId /*group*/, raft::LogPosition durable) override { marked_ = durable; }
  void apply(GroupId group, const raft::Entry& entry,
             const raft::Configuration& /*configuration*/) override {
    now_ += apply_takes_;
    groups_applied_ += std::to_string(group.value());
    applied_.push_back(entry.index);
  }
  LogIndex durable(GroupId /*group*/) override { return saved_; }
  std::optional<raft::InstallSnapshot> snapshot(GroupId /*group*/) override { return std::nullopt; }
  void install(GroupId /*group*/, const raft::InstallSnapshot& snapshot) override {
    installed_ = snapshot.meta.last.index;
  }
  void role_changed(GroupId /*group*/, const raft::RoleChange& change) override { role_ = change; }
  void read_ready(GroupId /*group*/, raft::ReadToken token) override { reads_.push_back(token); }
  void read_lost(GroupId /*group*/, raft::ReadToken token) override { lost_.push_back(token); }
  [[nodiscard]] Instant now() const override { return now_; }
  [[nodiscard]] std::uint64_t next_u64() override { return 0; }

  MetricSheet sheet_;
  raft::Probe probe_{sheet_};
  Instant now_{};
  Driver driver_;
  std::vector<std::pair<NodeId, Frame>> frames_;
  std::vector<WriteNumber> writes_;
  std::vector<std::size_t> groups_written_;
  Duration apply_takes_{};
  std::string groups_applied_;
  std::vector<LogIndex> applied_;
  std::vector<raft::ReadToken> reads_;
  std::vector<raft::ReadToken> lost_;
  raft::RoleChange role_;
  LogIndex saved_;
  LogIndex compacted_;
  LogIndex installed_;
  raft::LogPosition marked_;
};

TEST_F(DriverTest, a_sole_voter_leads_and_commits_when_its_disk_has_written) {
  add(1, {1});
  pass(std::chrono::seconds(2));
  EXPECT_EQ(role_.role, raft::RoleName::kCandidate);
  write_all();
  EXPECT_EQ(role_.role, raft::RoleName::kLeader);
  EXPECT_TRUE(applied_.empty());
  ASSERT_TRUE(driver_.propose(GroupId(1), std::array{raft::make_payload(as_bytes("a"))}));
  ASSERT_TRUE(driver_.read(GroupId(1), raft::ReadToken(5)));
  driver_.turn();
  EXPECT_TRUE(applied_.empty());
  write_all();
  EXPECT_EQ(applied_, (std::vector{LogIndex(1), LogIndex(2)}));
  EXPECT_EQ(reads_, std::vector{raft::ReadToken(5)});
}

TEST_F(DriverTest, all_groups_share_one_write_and_one_frame_to_a_node) {
  for (std::uint32_t group = 1; group <= 8; ++group) {
    add(group, {1, 2});
  }
  pass(std::chrono::seconds(2));
  ASSERT_EQ(frames_.size(), 1u);
  EXPECT_EQ(frames_[0].first, NodeId(2));
  EXPECT_EQ(frames_[0].second.messages.size(), 8u);
  EXPECT_TRUE(writes_.empty());  // A pre-vote promises nothing.
  Frame granted;
  for (const raft::Message& message : frames_[0].second.messages) {
    granted.messages.push_back({message.group, ReplicaId(2), ReplicaId(1), message.term,
                                raft::VoteReply{.granted = true, .pre_vote = true}});
  }
  driver_.receive(NodeId(2), std::move(granted));
  driver_.turn();
  EXPECT_EQ(groups_written_, std::vector<std::size_t>{8});
}

// A vote request or an append reply is sent in the turn after the write, and no earlier.
TEST_F(DriverTest, what_waits_for_the_disk_leaves_when_it_has_written) {
  add(1, {1, 2});
  driver_.receive(
      NodeId(2),
      {.messages = {{GroupId(1), ReplicaId(2), ReplicaId(1), raft::Term(1),
                     raft::AppendRequest{
                         .entries = {{raft::Term(1), LogIndex(1), raft::EntryKind::kNoOp, {}}}}}}});
  driver_.turn();
  EXPECT_TRUE(frames_.empty());
  write_all();
  ASSERT_EQ(frames_.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<raft::AppendReply>(frames_[0].second.messages[0].body));
}

TEST_F(DriverTest, answers_a_leader_that_the_configuration_does_not_know) {
  driver_.add({GroupId(1), ReplicaId(1)}, {});
  driver_.receive(
      NodeId(7),
      {.messages = {{GroupId(1), ReplicaId(4), ReplicaId(1), raft::Term(1), raft::Heartbeat{}}}});
  driver_.turn();
  ASSERT_EQ(frames_.size(), 1u);
  EXPECT_EQ(frames_[0].first, NodeId(7));
}

TEST_F(DriverTest, installs_a_snapshot_once_it_is_durable) {
  add(1, {1, 2});
  driver_.receive(
      NodeId(2),
      {.messages = {{GroupId(1), ReplicaId(2), ReplicaId(1), raft::Term(3),
                     raft::InstallSnapshot{{{raft::Term(2), LogIndex(9)}, voters({1, 2})},
                                           raft::make_payload({})}}}});
  driver_.turn();
  EXPECT_EQ(installed_, LogIndex(0));
  write_all();
  EXPECT_EQ(installed_, LogIndex(9));
}

TEST_F(DriverTest, forgets_writes_of_a_group_that_was_removed) {
  add(1, {1});
  pass(std::chrono::seconds(2));
  driver_.remove(GroupId(1));
  driver_.add({GroupId(1), ReplicaId(9)}, {});
  write_all();
  EXPECT_EQ(driver_.find(GroupId(1))->term(), raft::Term(0));
}

TEST_F(DriverTest, counts_messages_for_groups_that_are_not_here) {
  driver_.receive(
      NodeId(2),
      {.messages = {{GroupId(9), ReplicaId(2), ReplicaId(1), raft::Term(1), raft::Heartbeat{}}}});
  EXPECT_EQ(probe_.for_nobody(), 1);
  EXPECT_EQ(driver_.propose(GroupId(9), {}).error(), raft::ProposeError::kNotLeader);
}

TEST_F(DriverTest, gives_a_new_replica_no_message_for_the_one_that_it_replaces) {
  driver_.add({GroupId(1), ReplicaId(9)}, {});
  driver_.receive(
      NodeId(2),
      {.messages = {{GroupId(1), ReplicaId(2), ReplicaId(1), raft::Term(1), raft::Heartbeat{}}}});
  driver_.turn();
  EXPECT_EQ(probe_.for_nobody(), 1);
  EXPECT_TRUE(frames_.empty());
}

TEST_F(DriverTest, marks_what_is_durable_and_compacts_what_is_saved) {
  add(1, {1});
  pass(std::chrono::seconds(2));
  write_all();
  const std::vector<raft::Payload> batch(30'000, raft::make_payload(as_bytes("a")));
  ASSERT_TRUE(driver_.propose(GroupId(1), batch));
  driver_.turn();
  write_all();
  while (driver_.has_work()) {
    driver_.turn();
  }
  pass(kMarkInterval);
  EXPECT_EQ(marked_.index, LogIndex(30'001));
  EXPECT_EQ(compacted_, LogIndex(0));
  saved_ = LogIndex(30'000);
  pass(std::chrono::seconds(1));
  EXPECT_EQ(compacted_, LogIndex(20'000));
}

// This holds for any number of entries: a full disk takes no publish, and only new publishes would
// shorten the log.
TEST_F(DriverTest, keeps_no_more_of_a_log_than_so_many_bytes) {
  constexpr std::uint64_t kCount = 100;
  add(1, {1});
  write_mebibytes(kCount);
  saved_ = LogIndex(kCount);
  pass(std::chrono::seconds(2));
  EXPECT_GE(compacted_, LogIndex(60));
  EXPECT_LE(compacted_, LogIndex(70));
}

TEST_F(DriverTest, knows_after_a_start_how_long_its_logs_are) {
  constexpr std::uint64_t kBefore = 50;
  driver_.add({GroupId(1), ReplicaId(1)},
              {.hard_state = {.term = raft::Term(1)},
               .applied = {{raft::Term(1), LogIndex(kBefore)}, voters({1})},
               .old_log_bytes = kBefore << 20U});
  write_mebibytes(kBefore);
  saved_ = LogIndex(2 * kBefore);
  pass(std::chrono::seconds(2));
  EXPECT_GE(compacted_, LogIndex(60));
  EXPECT_LE(compacted_, LogIndex(70));
}

class SlowDriverTest : public DriverTest {
 protected:
  SlowDriverTest() {
    add(1, {1});
    add(2, {1});
    pass(std::chrono::seconds(2));
    write_all();
    write_all();
    groups_applied_.clear();
  }
  // Each entry is so large that a Ready hands out only one.
  void propose(std::uint32_t group, int count) {
    for (; count > 0; --count) {
      ASSERT_TRUE(driver_.propose(GroupId(group), std::array{raft::make_payload(Bytes(600'000))}));
    }
    driver_.turn();
  }
};

TEST_F(SlowDriverTest, stops_applying_when_its_time_is_over_and_goes_on_with_the_oldest) {
  apply_takes_ = DriverOptions().apply_time_max;
  propose(1, 2);
  propose(2, 2);
  write_all();
  EXPECT_EQ(groups_applied_, "1");
  EXPECT_TRUE(driver_.has_work());
  propose(1, 1);
  EXPECT_EQ(groups_applied_, "11");
  EXPECT_EQ(writes_.size(), 1U);  // The log does not wait for the state machine.
  for (write_all(); driver_.has_work();) {
    driver_.turn();
  }
  EXPECT_EQ(groups_applied_, "11221");
}

TEST_F(SlowDriverTest, applies_whatever_the_time_if_too_much_waits_in_memory) {
  apply_takes_ = DriverOptions().apply_time_max;
  propose(1, 20);
  write_all();
  EXPECT_LE(driver_.find(GroupId(1))->log().memory_bytes(), DriverOptions().unapplied_bytes_max);
  EXPECT_TRUE(driver_.has_work());
}

TEST_F(DriverTest, looks_at_no_timeout_in_the_middle_of_a_turn) {
  add(1, {1, 2, 3});
  driver_.turn();
  now_ += std::chrono::seconds(3);
  driver_.continue_turn();
  EXPECT_EQ(role_.role, raft::RoleName::kFollower);
  driver_.turn();
  EXPECT_EQ(role_.role, raft::RoleName::kPreCandidate);
}

TEST_F(DriverTest, ignores_late_events_of_a_dropped_replica_also_when_its_group_has_returned) {
  add(1, {1});
  pass(std::chrono::seconds(2));
  driver_.remove(GroupId(1));
  for (const bool has_returned : {false, true}) {
    if (has_returned) {
      driver_.add({GroupId(1), ReplicaId(9)}, {.applied = {{}, voters({1})}});
    }
    driver_.fetched(GroupId(1), {.to = ReplicaId(2)});
    driver_.snapshot_sent(GroupId(1), ReplicaId(2), std::nullopt);
    driver_.receive(NodeId(2), {{raft::Message{GroupId(1), ReplicaId(2), ReplicaId(1),
                                               raft::Term(5), raft::AppendRequest{}}}});
    EXPECT_FALSE(driver_.read(GroupId(1), raft::ReadToken(1)));
    driver_.turn();
  }
  write_all();
  EXPECT_EQ(driver_.find(GroupId(1))->term(), raft::Term(0));
  EXPECT_TRUE(frames_.empty());
}

}  // namespace
}  // namespace godwit::replica
