// A peer's state replaces the local state in one write, whenever the power fails (P-15).
#include <gtest/gtest.h>

#include <array>

#include "cluster/replica/disk/commit_cycle.h"
#include "storage/memory_marker_store.h"
#include "tests/testkit/lossy_store.h"

namespace godwit::replica {
namespace {

using raft::GroupId;
using raft::LogIndex;
using raft::LogPosition;
using raft::ReplicaId;
using raft::Term;

constexpr GroupId kInstalledGroup{1};

class InstallTest : public testing::Test {
 protected:
  // The follower has entries 1 to 9 of term 3, and has applied 4 of them.
  InstallTest() : cycle_(store_, markers_) {
    cycle_.create(kInstalledGroup, ReplicaId(5), members_);
    CommitWork work = write({});
    for (std::uint64_t index = 1; index <= 9; ++index) {
      work.writes[0].persist.entries.push_back({Term(3), LogIndex(index)});
    }
    cycle_.run(std::array{work});
    cycle_.run(std::array{state(0, {Term(3), LogIndex(4)}, "old"),
                          CommitWork{.marks = {{kInstalledGroup, {Term(3), LogIndex(9)}}}}});
  }

  static CommitWork write(raft::Persist persist) {
    return {.number = WriteNumber(1),
            .writes = {{kInstalledGroup, ReplicaId(5), std::move(persist)}}};
  }
  CommitWork state(std::uint32_t generation, LogPosition applied, std::string_view text) {
    saved_.clear();
    saved_.put(storage::Table::kShard, as_bytes("state"), as_bytes(text));
    return {.states = {{kInstalledGroup, generation, {applied, members_}, &saved_}}};
  }
  CommitWork install(LogPosition last) const {
    return write({.snapshot = raft::InstallSnapshot{{last, members_}, name_generation(1)}});
  }
  std::string state() const {
    return std::string(
        as_text(store_.get(storage::Table::kShard, as_bytes("state")).value().value()));
  }
  Recovery recovery() const { return recover(store_, markers_, kInstalledGroup).value().value(); }

  const raft::Configuration members_ =
      raft::Configuration::make({.voters = {{ReplicaId(5), NodeId(1)}}}).value();
  storage::LossyStore store_;
  storage::MemoryMarkerStore markers_;
  storage::Batch saved_;
  CommitCycle cycle_;
};

TEST_F(InstallTest, generation_index_and_log_change_in_one_synced_write) {
  const CycleReport report = cycle_.run(std::array{install({Term(4), LogIndex(7)})});
  EXPECT_TRUE(report.synced);
  store_.lose_power(0);
  const Recovery found = recovery();
  EXPECT_EQ(found.damage, "");
  EXPECT_EQ(found.state, (StateRow{1, {{Term(4), LogIndex(7)}, members_}, LogIndex(8)}));
  EXPECT_TRUE(found.recovered.entries.empty());
  EXPECT_FALSE(found.recovered.hard_state.amnesiac);
}

TEST_F(InstallTest, takes_entries_behind_it_in_the_same_write) {
  CommitWork work = install({Term(4), LogIndex(7)});
  work.writes[0].persist.entries.push_back({Term(4), LogIndex(8)});
  cycle_.run(std::array{work});
  ASSERT_EQ(recovery().recovered.entries.size(), 1u);
  EXPECT_EQ(recovery().recovered.entries[0].term, Term(4));
}

// The old state is read until the new state is loaded, and its rows have their own keys.
TEST_F(InstallTest, takes_what_was_decided_in_the_old_state_for_its_rows_only) {
  cycle_.run(std::array{install({Term(4), LogIndex(7)}), state(0, {Term(3), LogIndex(9)}, "late")});
  EXPECT_EQ(state(), "late");
  EXPECT_EQ(recovery().state.applied.last, (LogPosition{Term(4), LogIndex(7)}));
  cycle_.run(std::array{state(1, {Term(4), LogIndex(7)}, "new")});
  EXPECT_EQ(state(), "new");
}

// The end of the old log was acknowledged but never committed: the snapshot's entry 7 has an older
// term than the old entry. That is no loss, even if the power fails between marker and rows.
TEST_F(InstallTest, forgets_an_end_of_the_log_that_lost) {
  cycle_.run(std::array{install({Term(2), LogIndex(7)})});
  EXPECT_FALSE(recovery().recovered.hard_state.amnesiac) << recovery().damage;
  markers_.lose_power();
  EXPECT_FALSE(recovery().recovered.hard_state.amnesiac) << recovery().damage;
}

// Staged rows need no sync, and are on disk before anything that refers to them.
TEST_F(InstallTest, stages_rows_without_a_sync) {
  CommitWork staged{.staged = {{kInstalledGroup, {}}}};
  staged.staged[0].rows.put(storage::Table::kShard, as_bytes("staged"), as_bytes("x"));
  EXPECT_FALSE(cycle_.run(std::array{staged}).synced);
  EXPECT_GT(store_.unsynced(), 0u);
  cycle_.run(std::array{install({Term(4), LogIndex(7)})});
  store_.lose_power(0);
  EXPECT_TRUE(store_.get(storage::Table::kShard, as_bytes("staged")).value());
}

}  // namespace
}  // namespace godwit::replica
