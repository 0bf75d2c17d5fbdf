#include "storage/rocksdb/engine/rocks_store.h"

#include <rocksdb/cache.h>
#include <rocksdb/experimental.h>
#include <rocksdb/perf_level.h>
#include <rocksdb/statistics.h>
#include <rocksdb/transaction_log.h>
#include <rocksdb/write_batch.h>
// RocksDB 8 and later define the class Cache in a header of its own.
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>
#endif

#include <algorithm>
#include <compare>
#include <utility>
#include <vector>

#include "base/check.h"
#include "storage/rocksdb/engine/engine.h"
#include "storage/rocksdb/engine/reclaimer.h"
#include "storage/rocksdb/engine/rocks_reader.h"

namespace godwit::storage::rocks {
namespace {

constexpr std::uint64_t kTidyChangesLeast = 10'000;
// The piece of a large payload takes about as much space as so many other rows.
constexpr std::uint64_t kRowsPerPiece = 2'500;
// An idle memtable of this size stays, so that rare writes do not make a table each.
constexpr std::uint64_t kIdleMemtableBytesMax = std::uint64_t{2} << 20U;
// A batch of RocksDB begins with a sequence number and a count.
constexpr std::size_t kBatchHeadBytes = 12;

void add_change(const Engine& engine, const Change& change, rocksdb::WriteBatch& batch) {
  rocksdb::ColumnFamilyHandle* family = engine.family(change.table);
  rocksdb::Status status;
  switch (change.kind) {
    case ChangeKind::kPut:
      status = batch.Put(family, slice(change.key), slice(change.value));
      break;
    case ChangeKind::kRemove:
      status = batch.Delete(family, slice(change.key));
      break;
    case ChangeKind::kRemoveRange:
      // RocksDB fails the whole batch if a range ends before it begins.
      if (std::is_lt(storage::compare(change.key, change.value))) {
        status = batch.DeleteRange(family, slice(change.key), slice(change.value));
      }
      break;
  }
  CHECK(status.ok());  // These calls only write to memory.
}

std::uint64_t sum_of(const Engine& engine, const std::string& property) {
  std::uint64_t sum = 0;
  for (rocksdb::ColumnFamilyHandle* table : engine.tables) {
    std::uint64_t value = 0;
    sum += engine.db->GetIntProperty(table, property, &value) ? value : 0;
  }
  return sum;
}

// This reads the folder, because GetSortedWalFiles of RocksDB 7.8 can sleep until the next flush.
std::uint64_t log_file_bytes(const Engine& engine) {
  std::vector<rocksdb::Env::FileAttributes> files;
  std::uint64_t sum = 0;
  if (engine.db->GetEnv()->GetChildrenFileAttributes(engine.db->GetName(), &files).ok()) {
    for (const auto& file : files) {
      sum += file.name.ends_with(".log") ? file.size_bytes : 0;
    }
  }
  return sum;
}

// A permanent failure ends the process through EngineWatch; any other can wait for the next call.
void ignore_busy(const rocksdb::Status& /*status*/) {}

void begin_flush(const Engine& engine, rocksdb::ColumnFamilyHandle* table) {
  rocksdb::FlushOptions options;
  options.wait = false;
  options.allow_write_stall = true;  // Otherwise the call waits while compactions are behind.
  ignore_busy(engine.db->Flush(options, table));
}

// All tables are flushed together, so that the write-ahead log is removed too.
void flush_if_large(const Engine& engine) {
  const auto is_large = [&](rocksdb::ColumnFamilyHandle* table) {
    std::uint64_t bytes = 0;
    engine.db->GetIntProperty(table, rocksdb::DB::Properties::kCurSizeActiveMemTable, &bytes);
    return bytes > kIdleMemtableBytesMax;
  };
  if (std::ranges::any_of(engine.tables, is_large)) {
    for (rocksdb::ColumnFamilyHandle* table : engine.tables) {
      begin_flush(engine, table);
    }
  }
}

}  // namespace

RocksStore::RocksStore(std::unique_ptr<Engine> engine)
    : engine_(std::move(engine)),
      reclaimer_(std::make_unique<Reclaimer>(*engine_)),
      seen_(engine_->db->GetLatestSequenceNumber()),
      tidied_(seen_) {}
RocksStore::~RocksStore() = default;

Result<std::optional<Bytes>, StorageError> RocksStore::get(Table table, ByteView key) const {
  return read_row(*engine_, nullptr, table, key);
}

std::unique_ptr<Cursor> RocksStore::scan(Table table, KeyRange range) const {
  return read_rows(*engine_, nullptr, table, std::move(range));
}

std::unique_ptr<Reader> RocksStore::snapshot() const { return read_snapshot(*engine_); }

void RocksStore::write(const Batch& batch, Sync sync) {
  // A reused batch would keep the memory of the largest write.
  rocksdb::WriteBatch changes(kBatchHeadBytes + batch.size_bytes());
  batch.for_each([&](const Change& change) {
    add_change(*engine_, change, changes);
    if (change.table == Table::kPayload && change.kind == ChangeKind::kRemove) {
      ++removed_pieces_;
    }
  });
  engine_->may_use_hints = !changes.HasDeleteRange();
  rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);  // By default each comparison is counted.
  rocksdb::WriteOptions options;
  options.sync = sync == Sync::kYes;
  const rocksdb::Status status = engine_->db->Write(options, &changes);
  if (!status.ok()) {
    engine_->fatal.end(engine_->path + ": cannot write: " + status.ToString());
  }
}

void RocksStore::reclaim(const Batch& removal) { reclaimer_->add(removal); }

SyncedEnd RocksStore::synced_end() const {
  std::unique_ptr<rocksdb::LogFile> log;
  const rocksdb::Status status = engine_->db->GetCurrentWalFile(&log);
  if (!status.ok()) {
    engine_->fatal.end(engine_->path + ": cannot look at the log: " + status.ToString());
  }
  return {log->LogNumber(), log->SizeFileBytes(), engine_->db->GetLatestSequenceNumber()};
}

Result<void, StorageError> RocksStore::verify_checksums() const {
  rocksdb::ReadOptions options;
  options.fill_cache = false;  // Otherwise blocks that are in use would be evicted.
  const rocksdb::Status status = engine_->db->VerifyChecksum(options);
  if (!status.ok()) {
    return fail(storage_error(status));
  }
  return {};
}

Stats RocksStore::stats() const {
  using Properties = rocksdb::DB::Properties;
  Stats stats;
  stats.table_file_bytes = sum_of(*engine_, Properties::kTotalSstFilesSize);
  stats.log_file_bytes = log_file_bytes(*engine_);
  stats.memtable_bytes = sum_of(*engine_, Properties::kCurSizeAllMemTables);
  stats.block_cache_bytes = engine_->cache->GetUsage();
  stats.pending_compaction_bytes = sum_of(*engine_, Properties::kEstimatePendingCompactionBytes);
  stats.slowdowns = engine_->watch->slowdowns();
  stats.stops = engine_->watch->stops();
  stats.log_syncs = engine_->statistics->getTickerCount(rocksdb::WAL_FILE_SYNCED);
  stats.read_bytes = engine_->statistics->getTickerCount(rocksdb::BLOCK_CACHE_BYTES_WRITE);
  return stats;
}

void RocksStore::tidy(bool is_urgent) {
  reclaimer_->look();
  engine_->cache_keeper->look();
  const std::uint64_t now = engine_->db->GetLatestSequenceNumber();
  if (std::exchange(seen_, now) != now && !is_urgent) {
    flushed_ = false;
    return;
  }
  // A compaction rewrites all tables, so it needs a comparable number of changes since the last
  // one.
  const std::string& keys = rocksdb::DB::Properties::kEstimateNumKeys;
  std::uint64_t pieces = 0;
  engine_->db->GetIntProperty(engine_->family(Table::kPayload), keys, &pieces);
  const std::uint64_t removed_pieces = removed_pieces_;
  const std::uint64_t changes = now - tidied_ + removed_pieces * kRowsPerPiece;
  const std::uint64_t rows = sum_of(*engine_, keys) + pieces * kRowsPerPiece;
  const bool flushes = sum_of(*engine_, rocksdb::DB::Properties::kNumImmutableMemTable) > 0;
  if (changes < kTidyChangesLeast || changes < rows / 2 || flushes) {
    // This flush is for memory, and first needs space on the disk.
    if (!flushes && !is_urgent) {
      flush_if_large(*engine_);
    }
    return;
  }
  for (rocksdb::ColumnFamilyHandle* table : engine_->tables) {
    if (flushed_) {
      ignore_busy(
          rocksdb::experimental::SuggestCompactRange(engine_->db.get(), table, nullptr, nullptr));
    } else {
      begin_flush(*engine_, table);
    }
  }
  tidied_ = flushed_ ? now : tidied_;
  removed_pieces_ -= flushed_ ? removed_pieces : 0;
  flushed_ = !flushed_;
}

}  // namespace godwit::storage::rocks
