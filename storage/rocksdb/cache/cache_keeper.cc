#include "storage/rocksdb/cache/cache_keeper.h"

// RocksDB 8 and later define the class Cache in a header of its own.
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>
#endif

#include <algorithm>

namespace godwit::storage::rocks {
namespace {

// The cache is in use if a period has so many reads.
constexpr std::uint64_t kUsedCacheReadsLeast = 100;
// An unused cache of this size stays, so that rare reads of the same rows still find their blocks.
constexpr std::size_t kUnusedCacheBytesMax = std::size_t{1} << 20U;
// One call frees no more than this, because the thread of `look` also accepts clients.
constexpr std::size_t kFreedCacheBytesMax = std::size_t{64} << 20U;

}  // namespace

// Unlike the lookups in the cache, these do not count RocksDB's own work.
std::uint64_t CacheKeeper::reads() const {
  return counts_->getTickerCount(rocksdb::NUMBER_KEYS_READ) +
         counts_->getTickerCount(rocksdb::NUMBER_DB_SEEK);
}

void CacheKeeper::look() {
  const std::uint64_t now = reads();
  was_used_ = now - reads_before_.exchange(now) >= kUsedCacheReadsLeast;
  free_if_unused();
}

void CacheKeeper::OnFlushCompleted(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*info*/) {
  free_if_unused();
}

void CacheKeeper::OnCompactionCompleted(rocksdb::DB* /*db*/,
                                        const rocksdb::CompactionJobInfo& /*info*/) {
  free_if_unused();
}

void CacheKeeper::free_if_unused() {
  // The lock is only tried, because a compaction thread of low priority may hold it.
  const std::unique_lock lock(mutex_, std::try_to_lock);
  if (!lock || was_used_ || reads() >= reads_before_ + kUsedCacheReadsLeast) {
    return;
  }
  const std::size_t used = cache_->GetUsage();
  if (used <= cache_->GetPinnedUsage() + kUnusedCacheBytesMax) {
    return;
  }
  // A lower capacity evicts the oldest blocks. The limit is not strict, so no read fails meanwhile.
  const std::size_t capacity = cache_->GetCapacity();
  cache_->SetCapacity(used - std::min(used, kFreedCacheBytesMax));
  cache_->SetCapacity(capacity);
}

}  // namespace godwit::storage::rocks
