#include "storage/rocksdb/engine/rocks_store.h"

#include <gtest/gtest.h>
#include <rocksdb/env.h>
#include <sys/resource.h>

#include <algorithm>
#include <future>
#include <random>
#include <thread>

#include "storage/memory_store.h"
#include "tests/testkit/store_files.h"
#include "tests/testkit/store_script.h"
#include "tests/unit/rocksdb/rows.h"

namespace godwit::storage::rocks {
namespace {

class RocksStoreScripts : public testing::TestWithParam<std::string> {};

TEST_P(RocksStoreScripts, answers_as_expected) {
  Rows rows;
  const std::string script = testkit::read_script(GetParam());
  EXPECT_EQ(testkit::play(script, rows.store()), testkit::expected_answers(script));
}

INSTANTIATE_TEST_SUITE_P(Files, RocksStoreScripts, testing::ValuesIn(testkit::script_files()));

void clear(Store& store) {
  Batch batch;
  for (std::size_t table = 0; table < kTables; ++table) {
    batch.remove_range(static_cast<Table>(table), {}, as_bytes("\xff\xff\xff\xff\xff"));
  }
  store.write(batch, Sync::kNo);
}

// Returns all rows of all tables, as a script reads them.
std::string everything(Store& store) { return testkit::play("scan session\nscan queue\n", store); }

// Many scripts use one store. The remains of earlier scripts (removed ranges, old values, tables on
// disk) must not show.
TEST(RocksStore, cannot_be_told_from_memory_by_random_scripts) {
  Rows rows;
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    const std::string script = testkit::random_script(seed, 120);
    MemoryStore memory;
    clear(rows.store());
    ASSERT_EQ(testkit::play(script, rows.store()), testkit::play(script, memory))
        << "seed " << seed;
    if (seed % 10 == 0) {
      rows.reopen();
      ASSERT_EQ(everything(rows.store()), everything(memory)) << "reopened after seed " << seed;
    }
  }
}

TEST(RocksStore, compacts_when_nobody_else_wants_the_processor) {
  const Rows rows;
  std::promise<int> niceness;
  rocksdb::Env::Default()->Schedule(
      [](void* told) {
        static_cast<std::promise<int>*>(told)->set_value(getpriority(PRIO_PROCESS, 0));
      },
      &niceness, rocksdb::Env::Priority::LOW);
  EXPECT_GT(niceness.get_future().get(), getpriority(PRIO_PROCESS, 0));
}

TEST(RocksStore, keeps_its_tables_apart_and_over_a_restart) {
  Rows rows;
  Batch batch;
  for (std::size_t table = 0; table < kTables; ++table) {
    batch.put(static_cast<Table>(table), as_bytes("key"), as_bytes(kTableNames.at(table)));
  }
  rows.store().write(batch, Sync::kYes);
  rows.reopen();
  for (std::size_t table = 0; table < kTables; ++table) {
    const auto value = rows.store().get(static_cast<Table>(table), as_bytes("key")).value();
    ASSERT_TRUE(value);
    EXPECT_EQ(as_text(*value), kTableNames.at(table));
  }
  EXPECT_FALSE(rows.recovery().dropped);
}

TEST(RocksStore, does_not_change_under_a_cursor) {
  Rows rows;
  put_rows(rows.store(), 0, 2, Sync::kNo);
  const auto cursor = rows.store().scan(Table::kQueue, {});
  put_rows(rows.store(), 2, 4, Sync::kNo);
  std::size_t seen = 0;
  while (cursor->next().value()) {
    ++seen;
  }
  EXPECT_EQ(seen, 2);
}

TEST(RocksStore, syncs_once_for_each_synced_batch) {
  Rows rows;
  const std::uint64_t before = rows.store().stats().log_syncs;
  put_rows(rows.store(), 0, 10, Sync::kNo);
  EXPECT_EQ(rows.store().stats().log_syncs, before);
  put_rows(rows.store(), 10, 13, Sync::kYes);
  EXPECT_EQ(rows.store().stats().log_syncs, before + 3);
  // An empty batch still syncs all earlier writes.
  rows.store().write(Batch(), Sync::kYes);
  EXPECT_EQ(rows.store().stats().log_syncs, before + 4);
}

TEST(RocksStore, keeps_within_its_memory_and_log) {
  RowsOptions options;
  options.memory_bytes = std::uint64_t{8} << 20U;
  options.log_bytes_max = std::uint64_t{4} << 20U;
  Rows rows(options);
  const std::string value(1000, 'v');
  for (std::size_t number = 0; number < 20'000; ++number) {
    Batch batch;
    batch.put(static_cast<Table>(number % kTables), as_bytes(key_of(number)), as_bytes(value));
    rows.store().write(batch, Sync::kNo);
  }
  const Stats stats = rows.store().stats();
  // Memtables have half of the budget. Data that waits for a flush may come on top of that.
  EXPECT_LT(stats.memtable_bytes, options.memory_bytes);
  EXPECT_GT(stats.table_file_bytes, 0);
  EXPECT_LT(stats.log_file_bytes, 4 * options.log_bytes_max);
  EXPECT_TRUE(rows.store().verify_checksums());
}

// Runs a task on the one thread that RocksDB has for flushes (HIGH) or compactions (LOW).
std::future<void> run_in_pool(rocksdb::Env::Priority pool, std::packaged_task<void()> task) {
  using Task = std::packaged_task<void()>;
  std::future<void> done = task.get_future();
  rocksdb::Env::Default()->Schedule(
      [](void* owned) { (*std::unique_ptr<Task>(static_cast<Task*>(owned)))(); },
      std::make_unique<Task>(std::move(task)).release(), pool);
  return done;
}

// The thread that tidies also accepts clients, answers /livez and feeds the watchdog.
TEST(RocksStore, tidies_without_waiting_for_compactions_that_are_behind) {
  constexpr int kTablesThatSlowWrites = 20;
  Rows rows;
  std::promise<void> release;
  std::packaged_task<void()> stall([until = release.get_future()] { until.wait(); });
  const auto stalled = run_in_pool(rocksdb::Env::LOW, std::move(stall));
  Batch batch;
  for (int change = 0; change < 10'000; ++change) {
    batch.put(Table::kQueue, as_bytes("key"), as_bytes("value"));
  }
  const auto tidied = std::async(std::launch::async, [&] {
    for (int table = 0; table < kTablesThatSlowWrites; ++table) {
      rows.store().write(batch, Sync::kNo);
      rows.store().tidy(false);
      rows.store().tidy(false);  // Nothing was written since the first call, so this one flushes.
      run_in_pool(rocksdb::Env::HIGH, std::packaged_task<void()>([] {})).wait();
    }
  });
  EXPECT_EQ(tidied.wait_for(std::chrono::seconds(60)), std::future_status::ready);
  EXPECT_GT(rows.store().stats().slowdowns, 0);
  release.set_value();
  stalled.wait();
}

// RocksDB 7.8 corrupts its memtable if the removal of a range gets the hint of an insert.
TEST(RocksStore, appends_to_a_log_while_its_start_is_removed) {
  Rows rows;
  const auto key = [](std::size_t index) { return "log " + std::to_string(1'000 + index); };
  for (std::size_t index = 0; index < 500; ++index) {
    Batch batch;
    batch.put(Table::kLog, as_bytes(key(index)), as_bytes("entry"));
    if (index % 10 == 9) {
      batch.remove_range(Table::kLog, as_bytes(key(index - 9)), as_bytes(key(index - 4)));
    }
    rows.store().write(batch, Sync::kNo);
  }
  for (int start = 0; start < 2; ++start) {
    for (std::size_t index = 0; index < 500; ++index) {
      ASSERT_EQ(rows.store().get(Table::kLog, as_bytes(key(index))).value().has_value(),
                index % 10 >= 5);
    }
    rows.reopen();
  }
}

TEST(RocksStore, tells_the_size_of_its_log) {
  Rows rows;
  put_rows(rows.store(), 0, 10, Sync::kYes);
  EXPECT_EQ(rows.store().stats().log_file_bytes, rows.store().synced_end().log_bytes);
}

// A filter that does not fit into the cache must not be read again for each row (scenario R41).
TEST(RocksStore, reads_little_for_a_row_even_with_little_memory) {
  constexpr std::size_t kRows = 400'000;
  Rows rows;
  Batch batch;
  for (std::size_t number = 0; number < kRows; ++number) {
    batch.put(Table::kQueue, as_bytes(key_of(number)), as_bytes("value"));
  }
  rows.store().write(batch, Sync::kYes);
  rows.reopen();  // Now the rows are in a few large tables.
  rows.options().memory_bytes = std::uint64_t{1} << 20U;
  rows.reopen();
  const std::uint64_t before = rows.store().stats().read_bytes;
  constexpr std::size_t kReads = 500;
  for (std::size_t read = 0; read < kReads; ++read) {
    ASSERT_TRUE(*rows.store().get(Table::kQueue, as_bytes(key_of(read * 7'919 % kRows))));
  }
  EXPECT_LT((rows.store().stats().read_bytes - before) / kReads, 32U << 10U);
}

// Writes 4 MB that cannot be compressed into table files, and returns the removal of nine tenths.
Batch fill_and_remove(Rows& rows) {
  std::mt19937 random(1);
  Batch batch;
  for (std::size_t number = 0; number < 1'000; ++number) {
    Bytes value(4'000);
    std::ranges::generate(value, [&] { return static_cast<std::byte>(random()); });
    batch.put(Table::kMessage, as_bytes(key_of(number)), value);
  }
  rows.store().write(batch, Sync::kYes);
  rows.reopen();
  batch.clear();
  batch.remove_range(Table::kMessage, as_bytes(key_of(50)), as_bytes(key_of(950)));
  return batch;
}

TEST(RocksStore, gives_back_the_space_of_a_range_after_its_last_snapshot) {
  constexpr std::uint64_t kLeftBytesMax = 600'000;
  Rows rows;
  const Batch removal = fill_and_remove(rows);
  auto snapshot = rows.store().snapshot();
  rows.store().write(removal, Sync::kYes);
  rows.store().reclaim(removal);
  rows.store().tidy();
  EXPECT_GT(rows.store().stats().table_file_bytes, 4'000'000);
  snapshot.reset();
  rows.store().tidy();
  std::atomic<bool> gives_up = false;
  const auto freed = std::async(std::launch::async, [&] {
    while (rows.store().stats().table_file_bytes > kLeftBytesMax && !gives_up) {
      std::this_thread::yield();
    }
  });
  EXPECT_EQ(freed.wait_for(std::chrono::seconds(60)), std::future_status::ready);
  gives_up = true;
  EXPECT_TRUE(rows.store().get(Table::kMessage, as_bytes(key_of(950))).value());
}

// The rows take 4 MB, and are too few for a compaction.
void put_large_rows(Store& store) {
  Batch batch;
  for (std::size_t number = 0; number < 1'000; ++number) {
    batch.put(Table::kQueue, as_bytes(key_of(number)), Bytes(4'000));
  }
  store.write(batch, Sync::kYes);
}

// Reads the first `count` rows, and returns how many bytes were not in the cache.
std::uint64_t read_large_rows(const RocksStore& store, std::size_t count) {
  const std::uint64_t before = store.stats().read_bytes;
  for (std::size_t number = 0; number < count; ++number) {
    EXPECT_EQ(store.get(Table::kQueue, as_bytes(key_of(number))).value(), Bytes(4'000));
  }
  return store.stats().read_bytes - before;
}

Stats after_tidy(RocksStore& store, bool is_urgent = false) {
  store.tidy(is_urgent);
  run_in_pool(rocksdb::Env::HIGH, std::packaged_task<void()>([] {})).wait();
  return store.stats();
}

TEST(RocksStore, frees_its_cache_only_while_it_is_hardly_read) {
  Rows rows;
  put_large_rows(rows.store());
  rows.reopen();
  for (int round = 0; round < 2; ++round) {
    read_large_rows(rows.store(), 1'000);
    rows.store().tidy();
    EXPECT_EQ(read_large_rows(rows.store(), 1'000), 0);
    EXPECT_GT(after_tidy(rows.store()).block_cache_bytes, 4'000'000);
    read_large_rows(rows.store(), 3);
    EXPECT_LT(after_tidy(rows.store()).block_cache_bytes, 1'000'000);
  }
  EXPECT_GT(read_large_rows(rows.store(), 3), 0);
  rows.store().tidy();
  EXPECT_EQ(read_large_rows(rows.store(), 3), 0);
}

TEST(RocksStore, caches_no_rows_that_are_read_once) {
  Rows rows;
  put_large_rows(rows.store());
  rows.reopen();
  rows.reopen();  // The first has written a table, and read it into the cache to check it.
  const auto cached_by_scan = [&](bool is_read_once) {
    const std::uint64_t before = rows.store().stats().block_cache_bytes;
    const auto cursor = rows.store().scan(Table::kQueue, {{}, {}, is_read_once});
    while (cursor->next().value()) {
    }
    return rows.store().stats().block_cache_bytes - before;
  };
  EXPECT_LT(cached_by_scan(true), 1'000'000);
  EXPECT_GT(cached_by_scan(false), 4'000'000);
}

TEST(RocksStore, keeps_no_new_table_in_its_cache_while_it_is_not_read) {
  Rows rows;
  put_large_rows(rows.store());
  rows.store().tidy();
  const Stats flushed = after_tidy(rows.store());
  EXPECT_LT(flushed.memtable_bytes, 100'000);
  EXPECT_LT(flushed.block_cache_bytes, 1'000'000);
}

TEST(RocksStore, flushes_a_large_memtable_when_it_is_idle_and_has_space) {
  Rows rows;
  put_large_rows(rows.store());
  rows.options().synced_end = rows.store().synced_end();
  EXPECT_GT(after_tidy(rows.store()).memtable_bytes, 4'000'000);
  EXPECT_GT(after_tidy(rows.store(), /*is_urgent=*/true).memtable_bytes, 4'000'000);
  EXPECT_LT(after_tidy(rows.store()).memtable_bytes, 100'000);
  rows.reopen();  // The mark names the log from before the flush.
  EXPECT_FALSE(rows.recovery().dropped);
  read_large_rows(rows.store(), 1'000);
}

TEST(RocksStore, writes_no_table_for_a_few_rows_when_it_is_idle) {
  Rows rows;
  put_rows(rows.store(), 0, 100, Sync::kNo);
  rows.store().tidy();
  EXPECT_EQ(after_tidy(rows.store()).table_file_bytes, 0);
}

TEST(RocksStore, closes_while_it_gives_back_space) {
  Rows rows;
  const Batch removal = fill_and_remove(rows);
  rows.store().write(removal, Sync::kYes);
  rows.store().reclaim(removal);
  rows.store().tidy();
  rows.reopen();
  EXPECT_FALSE(rows.store().get(Table::kMessage, as_bytes(key_of(50))).value());
}

}  // namespace
}  // namespace godwit::storage::rocks
