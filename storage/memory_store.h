// An in-memory implementation of Store that can simulate the loss of unsynced writes.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <memory>

#include "storage/store.h"

namespace godwit::storage {

// Only one thread may use it.
class MemoryStore final : public Store {
 public:
  using Rows = std::map<Bytes, Bytes, KeyLess>;
  using Tables = std::array<Rows, kTables>;

  MemoryStore();

  [[nodiscard]] Result<std::optional<Bytes>, StorageError> get(Table table,
                                                               ByteView key) const override;
  [[nodiscard]] std::unique_ptr<Cursor> scan(Table table, KeyRange range) const override;
  void write(const Batch& batch, Sync sync) override;
  [[nodiscard]] std::unique_ptr<Reader> snapshot() const override;

  // Returns the number of batches that a power loss could discard now.
  [[nodiscard]] std::size_t unsynced() const { return unsynced_.size(); }
  // Simulates a power loss that only the oldest `kept` unsynced batches survive.
  void lose_power(std::size_t kept);
  // Returns the total size of all keys and values.
  [[nodiscard]] std::size_t size_bytes() const;

 private:
  // Snapshots and cursors share the tables; while any of them exists, a write copies the tables
  // first.
  std::shared_ptr<Tables> tables_;
  std::shared_ptr<Tables> synced_;  // The tables without the batches in `unsynced_`.
  std::deque<Batch> unsynced_;
};

}  // namespace godwit::storage
