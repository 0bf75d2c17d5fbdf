// The interface to a store of ordered rows. A node uses RocksDB (storage/rocksdb), or memory if it
// has no disk.
#pragma once

#include <memory>

#include "storage/batch.h"
#include "storage/reader.h"

namespace godwit::storage {

enum class Sync : std::uint8_t {
  kNo,   // A crash may lose the write, but then it also loses all later writes.
  kYes,  // The write and all earlier writes are on disk when the call returns.
};

// Thread: any thread may read; one thread writes.
class Store : public Reader {
 public:
  // Writes the batch atomically: all of it or none of it survives a crash. The call cannot fail. A
  // disk error ends the process, because the disk's content is then unknown and a retry would hide
  // that.
  virtual void write(const Batch& batch, Sync sync) = 0;
  // Asks the store to give back the space of the ranges that a written batch has removed. It may do
  // so later. A store in memory has done it already.
  virtual void reclaim(const Batch& /*removal*/) {}
  // Returns a reader of the current rows that does not see later writes. The store must outlive it.
  [[nodiscard]] virtual std::unique_ptr<Reader> snapshot() const = 0;
};

}  // namespace godwit::storage
