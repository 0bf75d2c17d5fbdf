// The commit cycle makes a replica in place of another one while the node runs.
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "cluster/replica/disk/commit_cycle.h"
#include "cluster/replica/disk/rows.h"
#include "tests/unit/replica/durable_node.h"
#include "tests/unit/replica/values.h"

namespace godwit::replica {
namespace {

// The process of this disk dies after some writes to the rows and to the markers together.
class DyingDisk final : public storage::Store, public storage::MarkerStore {
 public:
  [[nodiscard]] Result<std::optional<Bytes>, storage::StorageError> get(
      storage::Table table, ByteView key) const override {
    return disk.store.get(table, key);
  }
  [[nodiscard]] std::unique_ptr<storage::Cursor> scan(storage::Table table,
                                                      storage::KeyRange range) const override {
    return disk.store.scan(table, std::move(range));
  }
  [[nodiscard]] std::unique_ptr<storage::Reader> snapshot() const override {
    return disk.store.snapshot();
  }
  [[nodiscard]] std::optional<Bytes> read(std::uint32_t slot) const override {
    return disk.markers.read(slot);
  }
  void write(const storage::Batch& batch, storage::Sync sync) override {
    if (writes_left-- > 0) {
      disk.store.write(batch, sync);
    }
  }
  void write(std::span<const storage::Marker> markers, storage::Sync sync) override {
    if (writes_left-- > 0) {
      disk.markers.write(markers, sync);
    }
  }

  Disk disk;
  int writes_left = 1'000;
};

// The former replica has acknowledged three entries.
struct Renewal {
  static constexpr raft::ReplicaId kFormer{9};
  static constexpr raft::ReplicaId kNew{10};
  static constexpr raft::LogPosition kEnd{raft::Term(2), raft::LogIndex(3)};

  Renewal() {
    cycle.create(kGroup, kFormer, one_voter());
    cycle.run(std::array{entries(kFormer, 1, kEnd.index.value())});
    cycle.run(std::array{CommitWork{.marks = {{kGroup, kEnd}}}});
    stores.disk.markers.write({}, storage::Sync::kYes);
  }

  static CommitWork entries(raft::ReplicaId replica, std::uint64_t first, std::uint64_t last) {
    GroupWrite write{.group = kGroup, .replica = replica};
    write.persist.hard_state = {.term = kEnd.term};
    for (std::uint64_t index = first; index <= last; ++index) {
      write.persist.entries.push_back({kEnd.term, raft::LogIndex(index)});
    }
    return {.number = WriteNumber(1), .writes = {std::move(write)}};
  }
  static CommitWork creation() {
    Creation made{.replicas = {{kGroup, kNew, one_voter()}}};
    made.beside.put(storage::Table::kNode, as_bytes("beside"), as_bytes("x"));
    return {.creation = std::move(made)};
  }
  void lose_last_entry() {
    storage::Batch batch;
    remove_entries(batch, kGroup, kEnd.index, kEnd.index);
    stores.disk.store.write(batch, storage::Sync::kYes);
  }
  Recovery after_a_loss_of_power() {
    stores.disk.store.lose_power(0);
    stores.disk.markers.lose_power();
    return recover(stores, stores, kGroup).value().value();
  }
  [[nodiscard]] bool has_row_beside() const {
    return stores.get(storage::Table::kNode, as_bytes("beside")).value().has_value();
  }

  DyingDisk stores;
  CommitCycle cycle{stores, stores};
};

TEST(RenewedReplica, has_nothing_of_the_former_one_not_even_from_the_same_cycle) {
  Renewal renewal;
  EXPECT_TRUE(wants_sync(std::array{Renewal::creation()}));
  renewal.cycle.run(std::array{Renewal::entries(Renewal::kFormer, 4, 5), Renewal::creation()});
  const Recovery found = renewal.after_a_loss_of_power();
  EXPECT_EQ(found.replica, Renewal::kNew);
  EXPECT_EQ(loss_of(found), "");
  EXPECT_EQ(found.recovered.hard_state.term, raft::Term(0));
  EXPECT_TRUE(found.recovered.entries.empty());
  EXPECT_FALSE(renewal.stores.scan(storage::Table::kLog, {})->next().value());
  EXPECT_TRUE(renewal.has_row_beside());
}

TEST(RenewedReplica, writes_a_log_of_its_own_at_once) {
  Renewal renewal;
  renewal.cycle.run(std::array{Renewal::creation()});
  renewal.cycle.run(std::array{Renewal::entries(Renewal::kNew, 1, 1)});
  const Recovery found = renewal.after_a_loss_of_power();
  EXPECT_EQ(loss_of(found), "");
  EXPECT_EQ(found.recovered.entries.size(), 1U);
}

// P-13: a new marker beside the rows of the former replica would hide what that replica has lost,
// and its log under the new id would be a log that no leader has sent.
TEST(RenewedReplica, never_looks_whole_without_being_so_wherever_the_process_dies) {
  for (const bool is_damaged : {false, true}) {
    bool has_died_in_between = false;
    bool has_finished = false;
    for (int writes = 0; !has_finished; ++writes) {
      SCOPED_TRACE(testing::Message() << writes << " writes, damaged: " << is_damaged);
      Renewal renewal;
      if (is_damaged) {
        renewal.lose_last_entry();
      }
      renewal.stores.writes_left = writes;
      renewal.cycle.run(std::array{Renewal::creation()});
      has_finished = renewal.stores.writes_left >= 0;

      const Recovery found = renewal.after_a_loss_of_power();
      const bool looks_whole = loss_of(found).empty();
      EXPECT_EQ(renewal.has_row_beside(), found.replica == Renewal::kNew);
      if (found.replica == Renewal::kFormer) {
        EXPECT_FALSE(has_finished);
        EXPECT_EQ(looks_whole, !is_damaged);
        EXPECT_EQ(found.recovered.entries.size(), is_damaged ? 2U : 3U);
      } else {
        EXPECT_TRUE(found.recovered.entries.empty());
        EXPECT_EQ(looks_whole, has_finished);
        has_died_in_between = has_died_in_between || !has_finished;
      }
    }
    EXPECT_TRUE(has_died_in_between);
  }
}

}  // namespace
}  // namespace godwit::replica
