// A start and the check of each new table fill the cache with blocks that may never be read again.
// A CacheKeeper frees them while nobody reads rows, as when a backlog grows.
//
// This header shows RocksDB, so it is private to this room. Thread: any.
#pragma once

#include <rocksdb/cache.h>
#include <rocksdb/listener.h>
#include <rocksdb/statistics.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

namespace godwit::storage::rocks {

class CacheKeeper final : public rocksdb::EventListener {
 public:
  CacheKeeper(std::shared_ptr<rocksdb::Cache> cache, std::shared_ptr<rocksdb::Statistics> counts)
      : cache_(std::move(cache)), counts_(std::move(counts)) {}

  // Ends a period, and frees the cache if that had few reads.
  void look();

  // These free it if the last period had few reads, and the present one too.
  void OnFlushCompleted(rocksdb::DB* db, const rocksdb::FlushJobInfo& info) override;
  void OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo& info) override;

 private:
  [[nodiscard]] std::uint64_t reads() const;
  void free_if_unused();

  const std::shared_ptr<rocksdb::Cache> cache_;
  const std::shared_ptr<rocksdb::Statistics> counts_;
  std::atomic<std::uint64_t> reads_before_ = 0;
  std::atomic<bool> was_used_ = true;
  std::mutex mutex_;  // Guards the capacity of the cache.
};

}  // namespace godwit::storage::rocks
