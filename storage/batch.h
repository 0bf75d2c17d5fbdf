// A batch holds changes that become visible and durable together.
#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "storage/table.h"

namespace godwit::storage {

enum class ChangeKind : std::uint8_t { kPut, kRemove, kRemoveRange };

// A view of one change. kRemove has no `value`. kRemoveRange removes the keys from `key` up to but
// not including `value`, which must not be empty.
struct Change {
  ChangeKind kind = ChangeKind::kPut;
  Table table = Table::kNode;
  ByteView key;
  ByteView value;
};

// Stores all changes in one buffer, so that a change needs no allocation of its own. The last
// change of a key wins. The code that fills a batch owns it and moves it to the store. Only the
// owner's thread uses it.
class Batch {
 public:
  void put(Table table, ByteView key, ByteView value);
  void remove(Table table, ByteView key);
  void remove_range(Table table, ByteView first, ByteView end);
  // Adds all changes of `other` after the changes of this batch.
  void append(const Batch& other);
  // Removes all changes, but keeps the memory.
  void clear();

  [[nodiscard]] bool empty() const { return count_ == 0; }
  [[nodiscard]] std::size_t count() const { return count_; }
  [[nodiscard]] std::size_t size_bytes() const { return bytes_.size(); }

  // Visits the changes in order. The views are valid until the batch is changed.
  template <class Visit>
  void for_each(Visit visit) const {
    for (std::size_t at = 0; at < bytes_.size();) {
      visit(read(at));
    }
  }

 private:
  void add(const Change& change);
  // Returns the change at offset `at` and advances `at` past it.
  [[nodiscard]] Change read(std::size_t& at) const;

  Bytes bytes_;
  std::size_t count_ = 0;
};

}  // namespace godwit::storage
