// These threads use one store as those of a node do. They share no lock, because the order that a
// node's mailboxes give to its threads would hide a race of the store from the thread sanitizer.
#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <thread>

#include "tests/unit/rocksdb/rows.h"

namespace godwit::storage::rocks {
namespace {

// Puts the number into two tables, and a large row into one, so that memtables fill.
void write_version(Store& store, std::size_t number) {
  const std::string version = key_of(number);
  Batch batch;
  batch.put(Table::kSession, as_bytes("version"), as_bytes(version));
  batch.put(Table::kQueue, as_bytes(version), as_bytes(std::string(std::size_t{32} << 10U, 'x')));
  batch.put(Table::kQueue, as_bytes("version"), as_bytes(version));
  store.write(batch, Sync::kYes);
}

std::string version_in(const Reader& reader, Table table) {
  const auto row = reader.get(table, as_bytes("version")).value();
  return row ? std::string(as_text(*row)) : "";
}

// The thread takes its last step after the flag was set.
template <class Step>
std::jthread repeat_until(const std::atomic<bool>& is_done, Step step) {
  return std::jthread([&is_done, step] {
    while (!is_done.load(std::memory_order_relaxed)) {
      step();
    }
    step();
  });
}

TEST(RocksStore, shows_other_threads_whole_batches_in_their_order) {
  constexpr std::size_t kVersions = 500;
  Rows rows({.memory_bytes = std::uint64_t{8} << 20U});
  RocksStore& store = rows.store();
  write_version(store, 0);
  std::atomic<bool> is_done = false;
  std::string newest;

  const auto reader = repeat_until(is_done, [&] {
    const std::string version = version_in(store, Table::kSession);
    EXPECT_GE(version, newest);
    newest = version;
  });
  const auto backup = repeat_until(is_done, [&] {
    const auto snapshot = store.snapshot();
    const std::string version = version_in(*snapshot, Table::kSession);
    EXPECT_EQ(version_in(*snapshot, Table::kQueue), version);
    EXPECT_EQ(key_of(count_rows(*snapshot).value() - 2), version);
  });
  const auto service = repeat_until(is_done, [&] {
    store.tidy();
    EXPECT_GE(store.stats().log_syncs, 1U);
    EXPECT_TRUE(store.verify_checksums());
  });
  for (std::size_t number = 1; number <= kVersions; ++number) {
    const SyncedEnd before = store.synced_end();
    write_version(store, number);
    EXPECT_GT(store.synced_end().changes, before.changes);
  }
  is_done.store(true, std::memory_order_relaxed);
}

}  // namespace
}  // namespace godwit::storage::rocks
