// An implementation of Store in memory, for a node without a disk and for tests.
#pragma once

#include <array>
#include <map>
#include <memory>

#include "storage/store.h"

namespace godwit::storage {

// Only one thread may use it. A copy shares the rows with the original until one of them is
// written.
class MemoryStore final : public Store {
 public:
  using Rows = std::map<Bytes, Bytes, KeyLess>;
  using Tables = std::array<Rows, kTables>;

  [[nodiscard]] Result<std::optional<Bytes>, StorageError> get(Table table,
                                                               ByteView key) const override;
  [[nodiscard]] std::unique_ptr<Cursor> scan(Table table, KeyRange range) const override;
  // A write copies all rows if a snapshot or a cursor exists, so a node must hold none meanwhile.
  void write(const Batch& batch, Sync sync) override;
  [[nodiscard]] std::unique_ptr<Reader> snapshot() const override;

  // Returns the total size of all keys and values.
  [[nodiscard]] std::size_t size_bytes() const;
  // These two functions add the overhead of the rows, for one table or for all.
  [[nodiscard]] std::size_t memory_bytes(Table table) const;
  [[nodiscard]] std::size_t memory_bytes() const;

 private:
  void change(const Change& change);

  std::shared_ptr<Tables> tables_ = std::make_shared<Tables>();
  std::array<std::size_t, kTables> size_bytes_{};
};

}  // namespace godwit::storage
