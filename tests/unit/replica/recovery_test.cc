#include "cluster/replica/disk/recovery.h"

#include <gtest/gtest.h>

#include <array>

#include "cluster/replica/disk/commit_queue.h"
#include "storage/memory_marker_store.h"
#include "tests/testkit/lossy_store.h"
#include "tests/unit/replica/values.h"

namespace godwit::replica {
namespace {

using raft::GroupId;
using raft::LogIndex;
using raft::LogPosition;
using raft::ReplicaId;
using raft::Term;
using storage::Batch;
using storage::Table;

class RecoveryTest : public testing::Test {
 protected:
  // The replica's log reaches entry 6, all in term 3. It has applied 4 entries and dropped 2.
  RecoveryTest() {
    Batch batch;
    put_replica(batch, kGroup, ReplicaId(9));
    put_hard_state(batch, kGroup, {.term = Term(3), .vote = ReplicaId(9)});
    put_state(batch, kGroup,
              {.applied = {{Term(3), LogIndex(4)}, one_voter()}, .log_first = LogIndex(3)});
    for (std::uint64_t index = 3; index <= 6; ++index) {
      put_entry(batch, kGroup,
                {Term(3), LogIndex(index), raft::EntryKind::kCommand,
                 raft::make_payload(as_bytes("payload"))});
    }
    store_.write(batch, storage::Sync::kYes);
    mark({Term(3), LogIndex(6)});
  }

  void mark(LogPosition acknowledged) {
    const Bytes bytes = encode_marker(
        {.hard_state = {.term = Term(3), .vote = ReplicaId(9)}, .acknowledged = acknowledged});
    markers_.write(std::array{storage::Marker{kGroup.value(), bytes}}, storage::Sync::kYes);
  }
  void remove(Table table, const Bytes& key) {
    Batch batch;
    batch.remove(table, key);
    store_.write(batch, storage::Sync::kYes);
  }
  void damage(Table table, const Bytes& key) {
    Bytes value = store_.get(table, key).value().value();
    value[value.size() / 2] ^= std::byte{1};
    Batch batch;
    batch.put(table, key, value);
    store_.write(batch, storage::Sync::kYes);
  }
  Recovery recovered() { return recover(store_, markers_, kGroup).value().value(); }

  storage::LossyStore store_;
  storage::MemoryMarkerStore markers_;
};

TEST_F(RecoveryTest, finds_what_was_there) {
  const Recovery found = recovered();
  EXPECT_EQ(found.replica, ReplicaId(9));
  EXPECT_EQ(found.damage, "");
  EXPECT_EQ(found.recovered.hard_state, (raft::HardState{Term(3), ReplicaId(9), false}));
  EXPECT_EQ(found.recovered.applied.last, (LogPosition{Term(3), LogIndex(4)}));
  EXPECT_EQ(found.recovered.applied.configuration, one_voter());
  EXPECT_EQ(found.recovered.log_first, LogIndex(3));
  ASSERT_EQ(found.recovered.entries.size(), 2);
  EXPECT_EQ(found.recovered.entries.front().index, LogIndex(5));
  EXPECT_EQ(found.log_end, LogIndex(6));
  // Entries 3 and 4.
  const auto entry = store_.get(Table::kLog, log_key(kGroup, LogIndex(4))).value().value();
  EXPECT_EQ(found.recovered.old_log_bytes, 2 * entry.size());
}

TEST_F(RecoveryTest, finds_nothing_of_a_group_that_never_was_here) {
  EXPECT_FALSE(recover(store_, markers_, GroupId(8)).value());
}

TEST_F(RecoveryTest, notices_that_the_log_ends_before_what_was_acknowledged) {
  remove(Table::kLog, log_key(kGroup, LogIndex(6)));
  const Recovery found = recovered();
  EXPECT_TRUE(found.recovered.hard_state.amnesiac);
  EXPECT_EQ(found.damage, "the log ends at term 3 index 5, and term 3 index 6 was acknowledged");
}

TEST_F(RecoveryTest, notices_a_hole) {
  mark({Term(3), LogIndex(4)});
  remove(Table::kLog, log_key(kGroup, LogIndex(5)));
  const Recovery found = recovered();
  EXPECT_TRUE(found.recovered.hard_state.amnesiac);
  EXPECT_TRUE(found.recovered.entries.empty());
  EXPECT_EQ(found.damage, "entry 5 of the log is missing");
  EXPECT_EQ(found.log_end, LogIndex(6));  // A later write then removes the useless row.
}

TEST_F(RecoveryTest, believes_no_entry_behind_a_damaged_one) {
  damage(Table::kLog, log_key(kGroup, LogIndex(5)));
  const Recovery found = recovered();
  EXPECT_TRUE(found.recovered.hard_state.amnesiac);
  EXPECT_TRUE(found.recovered.entries.empty());
  EXPECT_NE(found.damage.find("checksum"), std::string::npos);
}

TEST_F(RecoveryTest, distrusts_rows_without_a_marker) {
  const Bytes nonsense = {std::byte{9}};
  markers_.write(std::array{storage::Marker{kGroup.value(), nonsense}}, storage::Sync::kYes);
  EXPECT_TRUE(recovered().recovered.hard_state.amnesiac);
  EXPECT_EQ(recovered().damage, "the end marker is missing or damaged");
}

TEST_F(RecoveryTest, refuses_a_marker_without_rows) {
  for (const Bytes& key : {replica_key(kGroup), hard_state_key(kGroup), state_key(kGroup)}) {
    const Bytes value = store_.get(Table::kNode, key).value().value();
    remove(Table::kNode, key);
    EXPECT_FALSE(recover(store_, markers_, kGroup));
    Batch batch;
    batch.put(Table::kNode, key, value);
    store_.write(batch, storage::Sync::kYes);
    damage(Table::kNode, key);
    EXPECT_FALSE(recover(store_, markers_, kGroup));
    store_.write(batch, storage::Sync::kYes);
  }
  EXPECT_TRUE(recover(store_, markers_, kGroup));
}

TEST_F(RecoveryTest, takes_term_and_vote_from_the_newer_of_both) {
  Batch batch;
  put_hard_state(batch, kGroup, {.term = Term(2), .vote = ReplicaId(4)});
  store_.write(batch, storage::Sync::kYes);
  EXPECT_EQ(recovered().recovered.hard_state.term, Term(3));
  EXPECT_EQ(recovered().recovered.hard_state.vote, ReplicaId(9));
}

// --- accepting a loss ----------------------------------------------------------------------------

class AcceptLossTest : public RecoveryTest {
 protected:
  // Accepts the loss, and returns the state that the next start finds.
  Recovery accepted() {
    accept_loss(store_, markers_, kGroup, recovered());
    Recovery found = recovered();
    EXPECT_EQ(found.damage, "");
    EXPECT_EQ(found.recovered.hard_state, (raft::HardState{Term(3), ReplicaId(9), false}));
    EXPECT_EQ(found.log_end, end_of(found.recovered).index);
    EXPECT_EQ(store_.unsynced(), 0);
    return found;
  }
};

TEST_F(AcceptLossTest, keeps_a_log_that_is_shorter_than_what_was_acknowledged) {
  remove(Table::kLog, log_key(kGroup, LogIndex(6)));
  EXPECT_EQ(end_of(accepted().recovered), (LogPosition{Term(3), LogIndex(5)}));
}

TEST_F(AcceptLossTest, ends_the_log_at_a_hole) {
  remove(Table::kLog, log_key(kGroup, LogIndex(5)));
  EXPECT_EQ(end_of(accepted().recovered), (LogPosition{Term(3), LogIndex(4)}));
}

TEST_F(AcceptLossTest, ends_the_log_at_a_damaged_entry) {
  damage(Table::kLog, log_key(kGroup, LogIndex(6)));
  EXPECT_EQ(end_of(accepted().recovered), (LogPosition{Term(3), LogIndex(5)}));
}

TEST_F(AcceptLossTest, makes_a_marker_where_none_is) {
  markers_.write(std::array{storage::Marker{kGroup.value(), {}}}, storage::Sync::kYes);
  EXPECT_EQ(end_of(accepted().recovered), (LogPosition{Term(3), LogIndex(6)}));
}

// --- reading back --------------------------------------------------------------------------------

class ReadEntriesTest : public RecoveryTest {
 protected:
  raft::Fetched read(std::uint64_t first, std::size_t entries = 100, std::size_t bytes = 10'000) {
    return read_entries(store_, kGroup,
                        {.to = ReplicaId(4),
                         .first = LogIndex(first),
                         .entries_max = entries,
                         .bytes_max = bytes})
        .value();
  }
};

TEST_F(ReadEntriesTest, gives_entries_and_the_position_before_them) {
  const raft::Fetched fetched = read(4);
  EXPECT_EQ(fetched.to, ReplicaId(4));
  EXPECT_EQ(fetched.previous, (LogPosition{Term(3), LogIndex(3)}));
  ASSERT_EQ(fetched.entries.size(), 3);
  EXPECT_EQ(fetched.entries.front().index, LogIndex(4));
}

TEST_F(ReadEntriesTest, gives_nothing_of_what_is_gone) {
  EXPECT_TRUE(read(2).entries.empty());
  EXPECT_TRUE(read(3).entries.empty());  // Its row exists, but the previous entry is unknown.
}

TEST_F(ReadEntriesTest, knows_the_end_of_the_durable_state) {
  remove(Table::kLog, log_key(kGroup, LogIndex(4)));
  EXPECT_EQ(read(5).previous, (LogPosition{Term(3), LogIndex(4)}));
  EXPECT_EQ(read(5).entries.size(), 2);
}

TEST_F(ReadEntriesTest, stays_within_the_bounds_but_gives_one) {
  EXPECT_EQ(read(4, 2).entries.size(), 2);
  EXPECT_EQ(read(4, 100, 1).entries.size(), 1);
  EXPECT_EQ(read(4, 100, 50).entries.size(), 2);
}

TEST_F(ReadEntriesTest, stops_at_a_damaged_entry_with_an_error) {
  damage(Table::kLog, log_key(kGroup, LogIndex(5)));
  EXPECT_FALSE(
      read_entries(store_, kGroup,
                   {.to = ReplicaId(4), .first = LogIndex(4), .entries_max = 9, .bytes_max = 999}));
}

// A leader sends a snapshot in place of entries that are gone.
TEST_F(ReadEntriesTest, a_fetch_takes_a_damaged_entry_as_gone) {
  CommitQueue queue(store_);
  const auto fetch = [&] {
    queue.fetch(kGroup,
                {.to = ReplicaId(4), .first = LogIndex(4), .entries_max = 9, .bytes_max = 999});
    return queue.take_fetched().at(0).fetched;
  };
  EXPECT_EQ(fetch().value().entries.size(), 3);
  damage(Table::kLog, log_key(kGroup, LogIndex(4)));
  const auto fetched = fetch();
  ASSERT_TRUE(fetched);
  EXPECT_EQ(fetched->to, ReplicaId(4));
  EXPECT_TRUE(fetched->entries.empty());
}

}  // namespace
}  // namespace godwit::replica
