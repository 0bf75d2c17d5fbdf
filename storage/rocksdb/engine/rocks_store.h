// Implements Store with RocksDB and holds the rows of a node. docs/internals/storage.md gives its
// rules and their reasons.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/telemetry/log.h"
#include "storage/rocksdb/engine/stats.h"
#include "storage/rocksdb/files/fatal.h"
#include "storage/rocksdb/files/synced_end.h"
#include "storage/store.h"

namespace godwit::storage::rocks {

struct RowsOptions {
  // Limit for memtables and cached blocks together. The write in progress is not counted.
  std::uint64_t memory_bytes = std::uint64_t{64} << 20U;
  // A write-ahead log longer than this is shortened by flushing memtables to table files. This
  // bounds how long a start takes.
  std::uint64_t log_bytes_max = std::uint64_t{64} << 20U;
  int open_files_max = 512;
  // The newest known synced end (NodeDirectory reads it from the markers). Damage after it in the
  // last log is cut off: a crash may leave such damage, and that data was not acknowledged. Without
  // a synced end, damage that whole records follow is refused.
  std::optional<SyncedEnd> synced_end;
  // If true, damage in the last log is accepted: the rows end there, and Recovery::dropped says so.
  bool accept_damaged_log = false;
  // Receives RocksDB's own warnings and errors; null discards them. It must outlive the store.
  const Log* log = nullptr;
};

// Describes the data that the recovery of the write-ahead log did not keep.
struct Recovery {
  // Number of bytes at the end of a log, from the first incomplete record on. A crash leaves such
  // bytes of writes that were not acknowledged. Damage at the very end looks the same.
  std::uint64_t unfinished_bytes = 0;
  // Data that was on disk is missing from the rows: they end before `synced_end`, a damaged log was
  // accepted, or RocksDB logged that it dropped data (so far it has then always refused to open).
  bool dropped = false;
  std::vector<std::string> lines;  // Describes both for the operator, with file names.
};

class Reclaimer;
class RocksStore;

struct OpenedRows {
  std::unique_ptr<RocksStore> store;
  Recovery recovery;
};

struct Engine;  // Holds the RocksDB objects, so that this file needs no RocksDB header.

// Thread: any thread may read, verify and ask for stats; one thread writes. All these uses must end
// before the store is destroyed. Only the store's owner opens and destroys it.
class RocksStore final : public Store {
 public:
  // Creates an empty store at `path`, which must not exist, and closes it.
  [[nodiscard]] static Result<void> make(const std::string& path, Fatal& fatal);
  // Opens an existing store; the caller holds the directory's lock. The error says what was found,
  // in which file, and what to do. From then on a disk failure ends the process through `fatal`,
  // which must outlive the store.
  [[nodiscard]] static Result<OpenedRows> open(const std::string& path, const RowsOptions& options,
                                               Fatal& fatal);
  ~RocksStore() override;

  [[nodiscard]] Result<std::optional<Bytes>, StorageError> get(Table table,
                                                               ByteView key) const override;
  [[nodiscard]] std::unique_ptr<Cursor> scan(Table table, KeyRange range) const override;
  void write(const Batch& batch, Sync sync) override;
  // The next call of `tidy` begins the work, also in a busy store.
  void reclaim(const Batch& removal) override;
  [[nodiscard]] std::unique_ptr<Reader> snapshot() const override;

  // Returns where the last write ended; call it right after a synced write. The store's owner
  // writes it to kSyncedEndSlot at most 100 ms later, with the markers of the groups (P-13). Only
  // the writing thread may call this.
  [[nodiscard]] SyncedEnd synced_end() const;

  // Reads every table file and checks its checksums. This can take long, so it needs a thread that
  // may block. It does not check the write-ahead log; the next start does that.
  [[nodiscard]] Result<void, StorageError> verify_checksums() const;
  [[nodiscard]] Stats stats() const;

  // Frees the space of removed rows, and the memory of idle memtables and of an unused cache. Call
  // this periodically: if much was written earlier and nothing since the last call, it starts a
  // flush, and at the next such call a compaction, in the background. With `is_urgent` (space is
  // low), it does not wait for the store to be idle. Always call it from the same thread.
  void tidy(bool is_urgent = false);

 private:
  explicit RocksStore(std::unique_ptr<Engine> engine);
  std::unique_ptr<Engine> engine_;
  std::unique_ptr<Reclaimer> reclaimer_;
  // The store's count of changes at the last call of `tidy`, and at its last compaction.
  std::uint64_t seen_;
  std::uint64_t tidied_;
  std::atomic<std::uint64_t> removed_pieces_ = 0;  // Of Table::kPayload, since that compaction.
  bool flushed_ = false;  // The last call of `tidy` flushed the memtables; a compaction is next.
};

}  // namespace godwit::storage::rocks
