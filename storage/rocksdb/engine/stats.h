// Statistics of the store, for metrics.
#pragma once

#include <cstdint>

namespace godwit::storage::rocks {

// Sizes are current values. The counters, including `read_bytes`, start when the store is opened.
struct Stats {
  std::uint64_t table_file_bytes = 0;   // Includes files that only old snapshots still need.
  std::uint64_t log_file_bytes = 0;     // Size of the write-ahead log on disk.
  std::uint64_t memtable_bytes = 0;     // Rows that are in no table file yet.
  std::uint64_t block_cache_bytes = 0;  // Includes the memtables, which are charged to the cache.
  std::uint64_t pending_compaction_bytes = 0;  // Bytes to rewrite until reads are fast again.
  std::uint64_t slowdowns = 0;                 // How often that backlog began to slow down writes.
  std::uint64_t stops = 0;                     // How often writes were stopped.
  std::uint64_t log_syncs = 0;
  std::uint64_t read_bytes = 0;  // Bytes read from table files on cache misses.
};

}  // namespace godwit::storage::rocks
