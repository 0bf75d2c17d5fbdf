// An open RocksDB database with all objects that it refers to. This header includes RocksDB's
// headers, so it is private to this room.
#pragma once

#include <rocksdb/db.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "storage/error.h"
#include "storage/rocksdb/cache/cache_keeper.h"
#include "storage/rocksdb/engine/engine_log.h"
#include "storage/rocksdb/engine/engine_watch.h"
#include "storage/rocksdb/engine/rocks_store.h"
#include "storage/rocksdb/files/fatal.h"
#include "storage/table.h"

namespace godwit::storage::rocks {

// Thread: see RocksStore.
struct Engine {
  explicit Engine(Fatal& fatal);
  // Closes RocksDB. A failure counts as a disk error and ends the process.
  ~Engine();
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;

  [[nodiscard]] rocksdb::ColumnFamilyHandle* family(Table table) const {
    return tables.at(place(table));
  }

  Fatal& fatal;
  std::string path;
  std::shared_ptr<EngineLog> log;
  std::shared_ptr<EngineWatch> watch;
  std::shared_ptr<rocksdb::Cache> cache;
  std::shared_ptr<rocksdb::Statistics> statistics;
  std::shared_ptr<CacheKeeper> cache_keeper;
  std::unique_ptr<rocksdb::DB> db;
  std::array<rocksdb::ColumnFamilyHandle*, kTables> tables{};
  rocksdb::ColumnFamilyHandle* unused = nullptr;  // The family "default", which RocksDB requires.
  bool may_use_hints = false;  // The writer sets this for a batch that removes no range.
};

// These functions build RocksDB's options; engine_options.cc gives the reasons. The first also
// creates the shared objects in `engine`.
[[nodiscard]] rocksdb::DBOptions database_options(const RowsOptions& options, Engine& engine);
[[nodiscard]] rocksdb::ColumnFamilyOptions family_options(const RowsOptions& options,
                                                          const Engine& engine);
void suit_to_logs(rocksdb::ColumnFamilyOptions& family, const Engine& engine);
void suit_to_payloads(rocksdb::ColumnFamilyOptions& family);

[[nodiscard]] inline rocksdb::Slice slice(ByteView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}
[[nodiscard]] inline ByteView view(const rocksdb::Slice& slice) {
  return {reinterpret_cast<const std::byte*>(slice.data()), slice.size()};
}
[[nodiscard]] StorageError storage_error(const rocksdb::Status& status);

}  // namespace godwit::storage::rocks
