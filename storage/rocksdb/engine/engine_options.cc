#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>
#include <rocksdb/write_buffer_manager.h>

#include <algorithm>
#include <cstdint>

#include "storage/rocksdb/engine/engine.h"
#include "storage/rocksdb/engine/engine_counts.h"

namespace godwit::storage::rocks {
namespace {

// The keys of a group's log ascend, so an insert can begin where the group's last one has ended.
// RocksDB 7.8 would use that hint for the removal of a range too, which goes into another list, and
// so corrupt its memtable. Therefore such batches get no hints, and neither does a recovery.
class GroupOfEntry final : public rocksdb::SliceTransform {
 public:
  explicit GroupOfEntry(const Engine& engine) : engine_(engine) {}

  [[nodiscard]] const char* Name() const override { return "godwit.GroupOfEntry"; }
  [[nodiscard]] rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    return {key.data(), kGroupBytes};
  }
  [[nodiscard]] bool InDomain(const rocksdb::Slice& key) const override {
    return engine_.may_use_hints && key.size() >= kGroupBytes;
  }

 private:
  static constexpr std::size_t kGroupBytes = 4;

  const Engine& engine_;
};

bool has_lz4() {
  const auto supported = rocksdb::GetSupportedCompressions();
  return std::find(supported.begin(), supported.end(), rocksdb::kLZ4Compression) != supported.end();
}

void set_durability(rocksdb::DBOptions& options) {
  // After one flipped bit, the default mode (point in time) silently opens without all later data.
  // This mode accepts an unfinished end as the result of a crash, and refuses all other damage.
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  // In a reused log, an old record after the end cannot be distinguished from damage.
  options.recycle_log_file_num = 0;
  // This detects a closed log that is truncated or missing. It does not cover the last log.
  options.track_and_verify_wals_in_manifest = true;
  options.verify_sst_unique_id_in_manifest = true;
  options.paranoid_checks = true;
  options.flush_verify_memtable_count = true;
  // After a failed write the disk's content is unknown, so nothing is retried and the process ends.
  options.max_bgerror_resume_count = 0;
}

void set_size(rocksdb::DBOptions& options, const RowsOptions& wanted) {
  options.max_total_wal_size = wanted.log_bytes_max;
  // The number is limited, because each open file costs memory outside the budget.
  options.max_open_files = wanted.open_files_max;
  // A start opens few files. The default of 16 threads leaves their stacks and arenas behind.
  options.max_file_opening_threads = 1;
  // The whole MANIFEST is read at startup.
  options.max_manifest_file_size = std::uint64_t{4} << 20U;
  // One flush and one compaction share the machine with the threads that clients wait for.
  options.max_background_jobs = 2;
  // RocksDB's own statistics and log files would go unread; the metrics say more.
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
}

// Lowers the priority of compactions, so that threads that serve clients come first on a busy
// machine.
void yield_to_clients(rocksdb::Env& env) {
  env.LowerThreadPoolCPUPriority(rocksdb::Env::Priority::LOW, rocksdb::CpuPriority::kLow);
}

}  // namespace

rocksdb::DBOptions database_options(const RowsOptions& options, Engine& engine) {
  engine.log = std::make_shared<EngineLog>(options.log);
  engine.watch = std::make_shared<EngineWatch>(engine.fatal);
  engine.cache = rocksdb::NewLRUCache(options.memory_bytes);
  engine.statistics = std::make_shared<EngineCounts>();
  engine.cache_keeper = std::make_shared<CacheKeeper>(engine.cache, engine.statistics);

  rocksdb::DBOptions database;
  database.create_if_missing = false;
  set_durability(database);
  set_size(database, options);
  yield_to_clients(*database.env);
  // Memtables and the cache share one budget: the cache shrinks as the memtables grow.
  database.write_buffer_manager =
      std::make_shared<rocksdb::WriteBufferManager>(options.memory_bytes / 2, engine.cache);
  database.info_log = engine.log;
  database.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
  database.statistics = engine.statistics;
  database.listeners.push_back(engine.watch);
  database.listeners.push_back(engine.cache_keeper);
  return database;
}

rocksdb::ColumnFamilyOptions family_options(const RowsOptions& options, const Engine& engine) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = engine.cache;
  // Otherwise the indexes and filters of every open file would be kept outside the budget.
  table.cache_index_and_filter_blocks = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  // Indexes and filters are split into parts of 4 KiB. Unsplit, those of a large table do not stay
  // in a small cache, and each read of a row then reads hundreds of KiB.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.pin_top_level_index_and_filter = true;
  // Reading a row that does not exist needs no disk access in 99 of 100 cases.
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.format_version = 5;

  rocksdb::ColumnFamilyOptions family;
  family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  family.write_buffer_size = options.memory_bytes / 8;
  // A memtable takes a whole block for its first few rows, and the default is 1 MiB.
  family.arena_block_size = std::min(family.write_buffer_size / 8, std::size_t{128} << 10U);
  // A compaction step needs space for its new tables before it deletes the old ones. Tables have an
  // eighth of the default size, so that a step fits into the reserve of a small disk.
  family.target_file_size_base = std::uint64_t{8} << 20U;
  family.target_file_size_multiplier = 2;
  family.max_bytes_for_level_base = std::uint64_t{64} << 20U;
  family.compression = has_lz4() ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;
  family.paranoid_file_checks = true;  // A table is read once after it was written.
  return family;
}

void suit_to_logs(rocksdb::ColumnFamilyOptions& family, const Engine& engine) {
  family.memtable_insert_with_hint_prefix_extractor = std::make_shared<GroupOfEntry>(engine);
  // Under load most entries are removed before they leave the first level.
  family.compression_per_level = {rocksdb::kNoCompression, family.compression};
  // A log is read seldom, and then in order. Its cost is that of writing its blocks again.
  auto table = *family.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
  table.block_size = std::size_t{64} << 10U;
  family.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  // Each new table overlaps the whole next level, since it has entries of all groups.
  family.level0_file_num_compaction_trigger = 8;
  family.level0_slowdown_writes_trigger = 24;
}

void suit_to_payloads(rocksdb::ColumnFamilyOptions& family) {
  // One payload can fill two memtables, and then the writes of all tables would stop for a flush.
  family.max_write_buffer_number = 4;
  // A table of removals is tiny and would never be compacted, although it frees much space.
  constexpr double kRemovedShare = 0.75;
  family.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(0, 0, kRemovedShare));
}

}  // namespace godwit::storage::rocks
