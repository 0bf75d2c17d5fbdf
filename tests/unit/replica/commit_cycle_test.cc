// Acknowledged entries survive a power failure at any moment, and the recovered state matches the
// log (P-15).
#include "cluster/replica/disk/commit_cycle.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <random>

#include "tests/unit/replica/durable_node.h"

namespace godwit::replica {
namespace {

using raft::GroupId;
using raft::LogIndex;
using raft::ReplicaId;
using raft::Term;

constexpr GroupId kCycleGroup = DurableNode::kGroup;

std::size_t rows_of_log(const Disk& disk) {
  const auto cursor = disk.store.scan(storage::Table::kLog, {});
  std::size_t rows = 0;
  while (cursor->next().value()) {
    ++rows;
  }
  return rows;
}

void commit(DurableNode& node, std::string_view text) {
  ASSERT_TRUE(node.propose(text));
  node.turn();
  node.run_cycle();
  node.turn();
}

CommitWork entries_of(std::uint64_t term, std::uint64_t first, std::uint64_t last) {
  GroupWrite write{.group = kCycleGroup, .replica = ReplicaId(5)};
  for (std::uint64_t index = first; index <= last; ++index) {
    write.persist.entries.push_back({Term(term), LogIndex(index)});
  }
  return CommitWork{.number = WriteNumber(1), .writes = {std::move(write)}};
}

TEST(CommitCycle, acknowledges_after_the_disk_has_it) {
  Disk disk;
  DurableNode node(disk);
  node.lead();
  ASSERT_TRUE(node.propose("a"));
  node.turn();
  EXPECT_TRUE(node.acknowledged().empty());
  node.run_cycle();
  EXPECT_EQ(disk.store.unsynced(), 0);
  node.turn();
  EXPECT_EQ(node.acknowledged(), std::vector<std::string>{"a"});
}

TEST(CommitCycle, makes_many_replicas_at_once_or_none) {
  Disk disk;
  {
    CommitCycle cycle(disk.store, disk.markers);
    const auto members = raft::Configuration::make({.voters = {{ReplicaId(5), NodeId(1)}}}).value();
    storage::Batch beside;
    beside.put(storage::Table::kNode, as_bytes("x"), as_bytes("y"));
    cycle.create(std::array{NewReplica{GroupId(1), ReplicaId(5), members},
                            NewReplica{GroupId(2), ReplicaId(5), members}},
                 beside);
  }
  EXPECT_EQ(disk.store.unsynced(), 0);
  disk.markers.lose_power();
  EXPECT_EQ(disk.store.get(storage::Table::kNode, as_bytes("x")).value(), Bytes{std::byte{'y'}});
  for (const GroupId group : {GroupId(1), GroupId(2)}) {
    const auto found = recover(disk.store, disk.markers, group).value();
    ASSERT_TRUE(found);
    EXPECT_EQ(found->damage, "");
    EXPECT_EQ(found->replica, ReplicaId(5));
  }
}

TEST(CommitCycle, does_not_sync_for_state_alone) {
  Disk disk;
  DurableNode node(disk);
  node.lead();
  commit(node, "a");
  node.run_cycle();
  node.save();
  node.turn();
  node.run_cycle();
  EXPECT_EQ(disk.store.unsynced(), 1);
  node.turn();
  EXPECT_EQ(node.state(), std::vector<std::string>{"a"});
}

TEST(CommitCycle, replays_what_the_state_had_not_reached) {
  Disk disk;
  {
    DurableNode node(disk);
    node.lead();
    commit(node, "a");
    node.save();
    commit(node, "b");
    commit(node, "c");
  }
  disk.store.lose_power(0);
  DurableNode again(disk);
  ASSERT_TRUE(again.recovery());
  EXPECT_FALSE(again.recovery()->recovered.hard_state.amnesiac);
  EXPECT_EQ(again.state(), std::vector<std::string>{"a"});
  again.lead();
  again.run_cycle();
  again.turn();
  EXPECT_EQ(again.acknowledged(), (std::vector<std::string>{"b", "c"}));
  EXPECT_EQ(again.state(), (std::vector<std::string>{"a", "b", "c"}));
}

TEST(CommitCycle, drops_the_log_behind_the_saved_state) {
  Disk disk;
  DurableNode node(disk);
  node.lead();
  for (int round = 0; round < 100; ++round) {
    commit(node, fmt::format("{}", round));
    node.save();
  }
  EXPECT_LT(rows_of_log(disk), 30);
  EXPECT_EQ(node.state().size(), 100);
}

TEST(CommitCycle, puts_a_shorter_log_in_place_of_a_longer_one) {
  Disk disk;
  CommitCycle cycle(disk.store, disk.markers);
  cycle.create(kCycleGroup, ReplicaId(5),
               raft::Configuration::make({.voters = {{ReplicaId(5), NodeId(1)}}}).value());
  cycle.run(std::array{entries_of(1, 1, 9), entries_of(2, 4, 5)});
  const auto found = recover(disk.store, disk.markers, kCycleGroup).value();
  ASSERT_TRUE(found);
  ASSERT_EQ(found->recovered.entries.size(), 5);
  EXPECT_EQ(found->recovered.entries.back().position(), (raft::LogPosition{Term(2), LogIndex(5)}));
  EXPECT_EQ(found->damage, "");
}

// The new leader's entries have an older term than those that they replace (Raft, figure 8).
TEST(CommitCycle, takes_no_replaced_entries_of_a_newer_term_for_a_loss) {
  Disk disk;
  CommitCycle cycle(disk.store, disk.markers);
  cycle.create(kCycleGroup, ReplicaId(5),
               raft::Configuration::make({.voters = {{ReplicaId(5), NodeId(1)}}}).value());
  cycle.run(std::array{entries_of(1, 1, 3), entries_of(3, 4, 5)});
  // The new term syncs the marker.
  cycle.run(std::array{CommitWork{.number = WriteNumber(2),
                                  .writes = {{.group = kCycleGroup,
                                              .replica = ReplicaId(5),
                                              .persist = {.hard_state = {{.term = Term(4)}}}}},
                                  .marks = {{kCycleGroup, {Term(3), LogIndex(5)}}}}});
  cycle.run(std::array{entries_of(2, 4, 7)});
  disk.markers.lose_power();
  const auto found = recover(disk.store, disk.markers, kCycleGroup).value();
  ASSERT_TRUE(found);
  EXPECT_EQ(found->damage, "");
  EXPECT_FALSE(found->recovered.hard_state.amnesiac);
  EXPECT_EQ(found->marker.acknowledged, (raft::LogPosition{Term(2), LogIndex(7)}));
}

// The test runs turns, cycles, saves and power failures in random order.
TEST(CommitCycle, loses_nothing_that_was_acknowledged_whenever_power_fails) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    std::mt19937_64 random(seed);
    Disk disk;
    std::vector<std::string> acknowledged;
    std::uint64_t proposed = 0;
    for (int life = 0; life < 5; ++life) {
      DurableNode node(disk);
      ASSERT_TRUE(life == 0 || node.recovery());
      ASSERT_TRUE(life == 0 || node.recovery()->damage.empty()) << node.recovery()->damage;
      node.lead();
      for (int step = 0; step < 60; ++step) {
        switch (random() % 6) {
          case 0:
          case 1:
            ASSERT_TRUE(node.propose(fmt::format("{}", proposed++)));
            break;
          case 2:
            node.save();
            break;
          case 3:
          case 4:
            node.run_cycle();
            break;
          default:
            node.turn();
        }
      }
      const std::vector<std::string> state = node.state();
      // Acknowledged entries stay in their order. Entries that were never acknowledged may follow.
      ASSERT_GE(state.size(), acknowledged.size()) << "seed " << seed;
      ASSERT_TRUE(std::equal(acknowledged.begin(), acknowledged.end(), state.begin()))
          << "seed " << seed;
      acknowledged = state;
      disk.store.lose_power(random() % (disk.store.unsynced() + 1));
      disk.markers.lose_power();
    }
  }
}

TEST(CommitCycle, leaves_nothing_of_a_dropped_replica_so_that_its_group_may_return) {
  Disk disk;
  {
    DurableNode node(disk);
    node.lead();
    commit(node, "a");
  }
  CommitCycle cycle(disk.store, disk.markers);
  const Recovery former = recover(disk.store, disk.markers, kCycleGroup).value().value();
  cycle.add(kCycleGroup, former);
  // The replica's last work comes in the same cycle as its drop.
  cycle.run(std::array{CommitWork{.marks = {{kCycleGroup, end_of(former.recovered)}},
                                  .creation = Creation{.dropped = {kCycleGroup}}}});
  disk.store.lose_power(0);
  disk.markers.lose_power();
  EXPECT_EQ(disk.store.size_bytes(), 0);
  EXPECT_FALSE(recover(disk.store, disk.markers, kCycleGroup).value());

  cycle.create(kCycleGroup, ReplicaId(9), former.state.applied.configuration);
  const Recovery next = recover(disk.store, disk.markers, kCycleGroup).value().value();
  EXPECT_EQ(loss_of(next), "");
  EXPECT_EQ(next.recovered.hard_state.term, Term(0));
}

}  // namespace
}  // namespace godwit::replica
