#include "storage/rocksdb/engine/reclaimer.h"

#include <utility>

#include "storage/rocksdb/engine/engine.h"

namespace godwit::storage::rocks {
namespace {

// A compaction rewrites the files at both ends of a range, which a few blocks are not worth.
constexpr std::uint64_t kReclaimedBytesLeast = std::uint64_t{16} << 10U;

}  // namespace

Reclaimer::~Reclaimer() {
  if (thread_.joinable()) {
    engine_.db->DisableManualCompaction();
    thread_.join();
  }
}

void Reclaimer::add(const Batch& removal) {
  const std::lock_guard lock(mutex_);
  removal.for_each([&](const Change& change) {
    if (change.kind == ChangeKind::kRemoveRange) {
      waiting_[Range(change.table, as_text(change.key), as_text(change.value))] =
          engine_.db->GetLatestSequenceNumber();
    }
  });
}

std::vector<Reclaimer::Range> Reclaimer::take_due() {
  const std::lock_guard lock(mutex_);
  std::uint64_t oldest = 0;  // It stays 0 without a snapshot.
  engine_.db->GetIntProperty(rocksdb::DB::Properties::kOldestSnapshotSequence, &oldest);
  std::vector<Range> due;
  for (const auto& [range, removed] : waiting_) {
    if (oldest == 0 || oldest >= removed) {
      due.push_back(range);
    }
  }
  for (const Range& range : due) {
    waiting_.erase(range);
  }
  return due;
}

void Reclaimer::look() {
  if (is_working_) {
    return;
  }
  if (thread_.joinable()) {
    thread_.join();
  }
  if (std::vector<Range> due = take_due(); !due.empty()) {
    is_working_ = true;
    thread_ = std::thread([this, ranges = std::move(due)] {
      compact(ranges);
      is_working_ = false;
    });
  }
}

// A disk error ends the process through EngineWatch. Any other failure means that the store closes.
void Reclaimer::compact(const std::vector<Range>& ranges) const {
  rocksdb::DB& db = *engine_.db;
  // The write-ahead log has the rows too, and stays until every table is flushed.
  for (rocksdb::ColumnFamilyHandle* table : engine_.tables) {
    if (!db.Flush(rocksdb::FlushOptions(), table).ok()) {
      return;
    }
  }
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  // Otherwise a file that has both the rows and their removal is only moved to the last level.
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  for (const auto& [table, first, end] : ranges) {
    const rocksdb::Range range(first, end);
    std::uint64_t bytes = 0;
    const bool is_small = db.GetApproximateSizes(engine_.family(table), &range, 1, &bytes).ok() &&
                          bytes < kReclaimedBytesLeast;
    if (!is_small &&
        !db.CompactRange(options, engine_.family(table), &range.start, &range.limit).ok()) {
      return;
    }
  }
}

}  // namespace godwit::storage::rocks
