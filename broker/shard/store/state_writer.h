// StateWriter holds the changes of rows that wait to be written. A new row that is removed again
// before the flush never reaches the store (P-15).
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <map>
#include <optional>

#include "base/bytes.h"
#include "storage/batch.h"
#include "storage/key.h"

namespace godwit::shard {

class StateWriter {
 public:
  // Puts a row that is not in the store yet.
  void put_new(storage::Table table, Bytes key, Bytes value);
  // Puts a row that may be in the store already.
  void put(storage::Table table, Bytes key, Bytes value);
  void remove(storage::Table table, const Bytes& key);
  // Forgets the change of a row that is put into the batch directly.
  void forget(storage::Table table, const Bytes& key) { changes_.at(place(table)).erase(key); }

  // Calls `visit(key, value)` for each changed row of a table, in the order of the keys. A null
  // value means that the row is removed.
  template <class Visit>
  void for_each(storage::Table table, Visit visit) const {
    for (const auto& [key, change] : changes_.at(place(table))) {
      visit(key, change.value ? &*change.value : nullptr);
    }
  }
  [[nodiscard]] bool has_changed(storage::Table table, ByteView key) const {
    return changes_.at(place(table)).contains(key);
  }
  // Returns the value of a row that has changed, or null if it is removed.
  [[nodiscard]] const Bytes* changed(storage::Table table, ByteView key) const {
    const std::optional<Bytes>& value = changes_.at(place(table)).find(key)->second.value;
    return value ? &*value : nullptr;
  }

  // Seals all changes (storage/seal.h) and moves them to the batch. They then count as stored.
  void flush(storage::Batch& to);
  // Returns the approximate size of the changes.
  [[nodiscard]] std::size_t size_bytes() const { return bytes_; }

 private:
  struct Change {
    std::optional<Bytes> value;  // Empty if the row is removed.
    bool is_new = false;         // The store does not have the row.
  };
  using Changes = std::map<Bytes, Change, storage::KeyLess>;

  std::array<Changes, storage::kTables> changes_;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::shard
