// Reads RocksDB so that no error can be missed. On a damaged file a RocksDB iterator just ends, and
// only its status says why.
//
// This header is private to this room.
#pragma once

#include <memory>

#include "storage/reader.h"
#include "storage/rocksdb/engine/engine.h"

namespace godwit::storage::rocks {

// If `snapshot` is null, these functions read the current rows.
[[nodiscard]] Result<std::optional<Bytes>, StorageError> read_row(const Engine& engine,
                                                                  const rocksdb::Snapshot* snapshot,
                                                                  Table table, ByteView key);
[[nodiscard]] std::unique_ptr<Cursor> read_rows(const Engine& engine,
                                                const rocksdb::Snapshot* snapshot, Table table,
                                                KeyRange range);
// Returns a reader that sees the rows as they are now, for as long as it exists.
[[nodiscard]] std::unique_ptr<Reader> read_snapshot(const Engine& engine);

}  // namespace godwit::storage::rocks
