// The interfaces for reading ordered rows. Every read returns a Result that must be checked: on a
// damaged file, an iterator that only reports its end would serve a shorter history.
#pragma once

#include <memory>
#include <optional>

#include "base/bytes.h"
#include "base/result.h"
#include "storage/error.h"
#include "storage/key.h"
#include "storage/table.h"

namespace godwit::storage {

// The views are valid until the cursor advances or is destroyed.
struct Row {
  ByteView key;
  ByteView value;
};

// Iterates over a range once. It does not see later writes. Only the thread that holds the cursor
// uses it.
class Cursor {
 public:
  virtual ~Cursor() = default;
  // Returns the next row in key order, or nothing after the last row. After an error the cursor
  // must not be used again.
  [[nodiscard]] virtual Result<std::optional<Row>, StorageError> next() = 0;
};

// Each implementation says which threads may use it.
class Reader {
 public:
  virtual ~Reader() = default;
  // Returns nothing if there is no such row.
  [[nodiscard]] virtual Result<std::optional<Bytes>, StorageError> get(Table table,
                                                                       ByteView key) const = 0;
  // The reader must outlive the cursor.
  [[nodiscard]] virtual std::unique_ptr<Cursor> scan(Table table, KeyRange range) const = 0;
};

}  // namespace godwit::storage
