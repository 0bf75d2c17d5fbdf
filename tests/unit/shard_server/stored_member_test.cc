#include "broker/shard_server/members/stored_member.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/replica/disk/rows.h"
#include "storage/memory_marker_store.h"
#include "tests/testkit/lossy_store.h"

namespace godwit::shard_server {
namespace {

// The node is the second of three, and has the meta group and two shards.
class StoredMemberTest : public testing::Test {
 protected:
  static constexpr std::uint32_t kGroups = 3;
  static constexpr raft::ReplicaId kOwn{2};

  static membership::DiskId disk_id(int number) { return {static_cast<std::byte>(number)}; }
  static std::ptrdiff_t running(const FoundMember& found) {
    return std::ranges::count_if(
        found.replicas, [](const FoundReplica& one) { return one.id != raft::ReplicaId(); });
  }

  // Makes the shards of a store from before the meta group.
  void make_earlier_store(std::size_t members = 3) {
    cycle_.emplace(rows_, markers_);
    for (std::uint32_t group = 1; group < kGroups; ++group) {
      cycle_->create(raft::GroupId(group), kOwn, membership::first_configuration(members));
    }
  }
  // Gives a group a term and an entry.
  void take_part(std::uint32_t group) {
    replica::GroupWrite write{.group = raft::GroupId(group), .replica = kOwn};
    write.persist.hard_state = {.term = raft::Term(1)};
    write.persist.entries.push_back({raft::Term(1), raft::LogIndex(1)});
    cycle_->run(std::array{
        replica::CommitWork{.number = replica::WriteNumber(1), .writes = {std::move(write)}}});
  }
  void make_member() {
    make_earlier_store();
    take_part(1);
    ASSERT_EQ(running(open().value()), kGroups);
  }
  // Each start follows a loss of power.
  Result<FoundMember, Misfit> open() {
    rows_.lose_power(0);
    markers_.lose_power();
    return open_member(rows_, markers_, cycle_.emplace(rows_, markers_), start_);
  }
  void spoil(ByteView key) {
    storage::Batch batch;
    batch.put(storage::Table::kNode, key, as_bytes("this is no sealed value"));
    rows_.write(batch, storage::Sync::kYes);
  }

  storage::LossyStore rows_;
  storage::MemoryMarkerStore markers_;
  std::optional<replica::CommitCycle> cycle_;
  MemberStart start_{.self = {{{"a:1", "b:1", "c:1"}, kGroups}, "b:1", disk_id(2)}};
};

TEST_F(StoredMemberTest, an_empty_store_becomes_that_of_an_applicant_without_replicas) {
  EXPECT_FALSE(has_record(rows_));
  for (int start = 0; start < 2; ++start) {
    const FoundMember found = open().value();
    EXPECT_EQ(found.record, membership::Record());
    EXPECT_FALSE(found.self.has_remains);
    EXPECT_EQ(found.replicas.size(), kGroups);
    EXPECT_EQ(running(found), 0);
    EXPECT_TRUE(has_record(rows_));
  }
}

TEST_F(StoredMemberTest, an_earlier_store_gets_its_record_and_the_meta_group_once) {
  make_earlier_store();
  start_.known_disks = {{NodeId(1), disk_id(1)}, {NodeId(3), disk_id(3)}};
  const membership::Record record{
      .node = NodeId(2),
      .state = membership::first_state({}, std::array{disk_id(1), disk_id(2), disk_id(3)},
                                       start_.self.shape)};
  const FoundMember first = open().value();
  EXPECT_EQ(first.record, record);
  EXPECT_EQ(running(first), kGroups);
  EXPECT_EQ(first.replicas[0].id, kOwn);
  EXPECT_EQ(first.replicas[0].recovered.applied.configuration, record.state->placement[0]);

  take_part(0);
  start_.known_disks = {{NodeId(1), disk_id(7)}};
  const FoundMember second = open().value();
  EXPECT_EQ(second.record, record);
  EXPECT_EQ(second.replicas[0].recovered.entries.size(), 1U);
}

TEST_F(StoredMemberTest, an_earlier_store_that_has_taken_part_is_a_member_without_a_list_of_disks) {
  make_earlier_store();
  take_part(2);
  start_.known_disks = {{NodeId(9), disk_id(9)}};
  const FoundMember found = open().value();
  EXPECT_EQ(found.record.node, NodeId(2));
  EXPECT_EQ(found.record.state->nodes[0].disk, membership::DiskId());
  EXPECT_EQ(found.replicas[2].recovered.entries.size(), 1U);
}

TEST_F(StoredMemberTest, an_earlier_store_that_still_waited_for_others_is_as_good_as_empty) {
  make_earlier_store();
  start_.known_disks = {{NodeId(1), disk_id(1)}};
  const FoundMember found = open().value();
  EXPECT_EQ(found.record, membership::Record());
  EXPECT_FALSE(found.self.has_remains);
  EXPECT_EQ(running(found), 0);
}

// P-13: the store reports lost writes only at the start that finds them.
TEST_F(StoredMemberTest, lost_writes_keep_all_replicas_out_over_a_second_start) {
  make_member();
  for (const bool is_told : {true, false, false}) {
    start_.has_lost_writes = is_told;
    const FoundMember found = open().value();
    EXPECT_EQ(found.record.node, NodeId(2));
    EXPECT_EQ(running(found), 0);
    EXPECT_EQ(std::ranges::count(found.replicas, "", &FoundReplica::damage), 0);
  }
}

TEST_F(StoredMemberTest, a_damaged_replica_is_left_out_and_the_others_run) {
  make_member();
  spoil(replica::hard_state_key(raft::GroupId(1)));
  const FoundMember found = open().value();
  EXPECT_EQ(running(found), kGroups - 1);
  EXPECT_EQ(found.replicas[1].id, raft::ReplicaId());
  EXPECT_NE(found.replicas[1].damage, "");
}

TEST_F(StoredMemberTest, a_damaged_record_is_refused_at_every_start) {
  make_member();
  spoil(as_bytes("M"));
  for (int start = 0; start < 2; ++start) {
    const auto found = open();
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().kind, Misfit::Kind::kUnreadable);
    EXPECT_EQ(found.error().error, "the record of its membership is damaged");
  }
}

TEST_F(StoredMemberTest, a_missing_record_leaves_an_applicant_with_remains) {
  make_member();
  storage::Batch batch;
  batch.remove(storage::Table::kNode, as_bytes("M"));
  rows_.write(batch, storage::Sync::kYes);
  for (int start = 0; start < 2; ++start) {
    const FoundMember found = open().value();
    EXPECT_EQ(found.record, membership::Record());
    EXPECT_TRUE(found.self.has_remains);
    EXPECT_EQ(running(found), 0);
  }
}

TEST_F(StoredMemberTest, the_store_of_a_node_alone_is_refused_and_gets_no_record) {
  make_earlier_store(1);
  EXPECT_EQ(open().error().kind, Misfit::Kind::kMadeAlone);
  EXPECT_FALSE(has_record(rows_));
}

TEST_F(StoredMemberTest, the_store_of_another_place_is_refused_with_and_without_a_record) {
  make_earlier_store();
  take_part(1);
  for (const bool has_it : {false, true}) {
    start_.self.address = "c:1";
    const Misfit misfit = open().error();
    EXPECT_EQ(misfit.kind, Misfit::Kind::kOtherAddress);
    EXPECT_EQ(misfit.address, "b:1");
    EXPECT_EQ(has_record(rows_), has_it);
    start_.self.address = "b:1";
    EXPECT_TRUE(open());
  }
}

TEST_F(StoredMemberTest, the_store_of_a_node_that_was_replaced_is_refused) {
  make_member();
  membership::Record record = open()->record;
  record.state->last_node = record.state->nodes[1].id = NodeId(4);
  std::vector<raft::Member> voters = membership::first_configuration(3).voters();
  voters[1] = {raft::ReplicaId(104), NodeId(4)};
  record.state->placement.assign(kGroups, raft::Configuration::make({.voters = voters}).value());
  storage::Batch batch;
  put_record(record, batch);
  rows_.write(batch, storage::Sync::kYes);
  EXPECT_EQ(open().error().kind, Misfit::Kind::kReplaced);
}

}  // namespace
}  // namespace godwit::shard_server
