// A Store in memory that can lose its unsynced writes, as a disk does when it loses power.
#pragma once

#include <deque>
#include <utility>

#include "base/check.h"
#include "storage/memory_store.h"

namespace godwit::storage {

// Only one thread may use it.
class LossyStore final : public Store {
 public:
  [[nodiscard]] Result<std::optional<Bytes>, StorageError> get(Table table,
                                                               ByteView key) const override {
    return all_.get(table, key);
  }
  [[nodiscard]] std::unique_ptr<Cursor> scan(Table table, KeyRange range) const override {
    return all_.scan(table, std::move(range));
  }
  void write(const Batch& batch, Sync sync) override {
    all_.write(batch, sync);
    unsynced_.push_back(batch);
    if (sync == Sync::kYes) {
      sync_oldest(unsynced_.size());
    }
  }
  [[nodiscard]] std::unique_ptr<Reader> snapshot() const override { return all_.snapshot(); }
  [[nodiscard]] std::size_t size_bytes() const { return all_.size_bytes(); }

  // Returns the number of batches that a power loss could discard now.
  [[nodiscard]] std::size_t unsynced() const { return unsynced_.size(); }
  // Simulates a power loss that only the oldest `kept` unsynced batches survive.
  void lose_power(std::size_t kept) {
    CHECK(kept <= unsynced_.size());
    sync_oldest(kept);
    unsynced_.clear();
    all_ = synced_;
  }

 private:
  void sync_oldest(std::size_t count) {
    for (; count > 0; --count) {
      synced_.write(unsynced_.front(), Sync::kYes);
      unsynced_.pop_front();
    }
  }

  MemoryStore all_;
  MemoryStore synced_;  // The rows without the batches in `unsynced_`.
  std::deque<Batch> unsynced_;
};

}  // namespace godwit::storage
