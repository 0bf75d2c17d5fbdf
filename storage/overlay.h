// An overlay holds changes that are decided but not yet written to the store, so that every read
// sees them (P-15).
//
// A shard's state on disk may lag behind its log. Changes first gather as objects where they arise,
// so data that is added and removed in the meantime never becomes a row. A batch that is handed to
// the commit thread stays here as a layer until it is written.
#pragma once

#include <algorithm>
#include <array>
#include <deque>
#include <vector>

#include "storage/batch.h"
#include "storage/reader.h"

namespace godwit::storage {

// The changes of one batch, sorted by key. A layer owns its batch and never moves, because its
// entries point into the batch.
class Layer {
 public:
  struct Entry {
    ByteView key;
    std::optional<ByteView> value;  // Not set if the key is removed.
  };

  explicit Layer(Batch batch);
  Layer(const Layer&) = delete;
  Layer& operator=(const Layer&) = delete;

  [[nodiscard]] const Batch& batch() const { return batch_; }
  [[nodiscard]] const std::vector<Entry>& entries(Table table) const;
  // Returns null if the batch has no put or remove for exactly this key.
  [[nodiscard]] const Entry* find(Table table, ByteView key) const;
  // Returns the index of the first entry that is not before `key`.
  [[nodiscard]] std::size_t lower_bound(Table table, ByteView key) const;
  // Returns true if the batch removes a range that contains `key`, which hides older values.
  [[nodiscard]] bool hides(Table table, ByteView key) const;

 private:
  struct Gone {
    ByteView first;
    ByteView end;
  };
  struct Changes {
    std::vector<Entry> entries;
    std::vector<Gone> gone;
  };

  Batch batch_;
  std::array<Changes, kTables> tables_;
};

// The shard's thread uses the overlay. The base must outlive it.
class Overlay final : public Reader {
 public:
  explicit Overlay(const Reader& base) : base_(base) {}

  // Adds the newest layer. Returns the batch to write, which is valid until drop_oldest removes it.
  const Batch& push(Batch batch);
  // Removes the oldest layer. Call it when the base holds that layer's changes.
  void drop_oldest();
  [[nodiscard]] std::size_t layers() const { return layers_.size(); }
  // Returns whether `get` would answer without the base.
  [[nodiscard]] bool has_changed(Table table, ByteView key) const {
    return std::ranges::any_of(layers_,
                               [&](const Layer& one) { return one.find(table, key) != nullptr; });
  }
  [[nodiscard]] std::size_t size_bytes() const;

  [[nodiscard]] Result<std::optional<Bytes>, StorageError> get(Table table,
                                                               ByteView key) const override;
  // No layer may be pushed or dropped while the cursor is in use; the base may be written.
  [[nodiscard]] std::unique_ptr<Cursor> scan(Table table, KeyRange range) const override;

 private:
  const Reader& base_;
  std::deque<Layer> layers_;  // Oldest first.
};

}  // namespace godwit::storage
