// Rows opens a store in its own folder again and again. The functions below make the tests' rows.
#pragma once

#include <memory>
#include <string>

#include "storage/rocksdb/engine/rocks_store.h"
#include "tests/unit/rocksdb/temporary_folder.h"

namespace godwit::storage::rocks {

// Throws if an undamaged store does not open, or if a closed store is used.
class Rows {
 public:
  explicit Rows(const RowsOptions& options = {});

  [[nodiscard]] RocksStore& store();
  [[nodiscard]] const Recovery& recovery() const { return opened_.recovery; }
  [[nodiscard]] std::string path() const { return folder_.file("rows"); }
  // Returns the options for the next opening.
  [[nodiscard]] RowsOptions& options() { return options_; }
  void close() { opened_ = {}; }
  void reopen();
  // Opens a store that may be damaged. Returns the text of the error, or "" if it opens.
  [[nodiscard]] std::string try_reopen();

 private:
  TemporaryFolder folder_;
  RowsOptions options_;
  AbortOnFailure fatal_;
  OpenedRows opened_;
};

// Returns key number `number`, padded so that the keys sort by number.
[[nodiscard]] std::string key_of(std::size_t number);
// Puts the rows from `first` up to, but not including, `end`, each in a batch of its own.
void put_rows(Store& store, std::size_t first, std::size_t end, Sync sync);
// Returns the number of rows in a full scan, or the error that ends the scan.
[[nodiscard]] Result<std::size_t, StorageError> count_rows(const Reader& reader);

}  // namespace godwit::storage::rocks
