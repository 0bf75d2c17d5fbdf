// The directory of a node: its identity, its lock, and the files in it.
//
//   FORMAT    format version, cluster, node and disk; it exists only if the store is complete
//   LOCK      held by the process that uses the directory
//   rows/     RocksDB (engine/rocks_store.h)
//   markers   the end markers (files/marker_file.h)
//   ballast   a reserve of space (files/ballast.h)
//
// docs/internals/storage.md describes the formats.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/rocksdb/engine/rocks_store.h"
#include "storage/rocksdb/files/ballast.h"
#include "storage/rocksdb/files/identity.h"
#include "storage/rocksdb/files/lock_file.h"
#include "storage/rocksdb/files/marker_file.h"
#include "storage/rocksdb/files/space.h"

namespace godwit::storage::rocks {

struct DirectoryOptions {
  BallastOptions ballast;
  Watermark watermark;
};

// This object must be destroyed before the NodeDirectory that opened it.
struct OpenedStore {
  OpenedRows rows;
  OpenedMarkers markers;

  // Stores the end of the last synced write in the markers. Call it right after that write, before
  // any other. Only the writing thread may call it.
  void keep_synced_end(Sync sync) const;
};

// NodeDirectory holds the directory's lock while it exists. Only one thread may use it; `space` and
// the opened store have their own thread rules. An error means that the start cannot continue; it
// says what was found and what to do.
class NodeDirectory {
 public:
  // Creates the folder with mode 0700 if it is missing (its parent must exist), takes the lock,
  // releases the ballast if the disk is too full to continue, and reads FORMAT. Refuses data
  // without FORMAT, a damaged FORMAT, and a FORMAT of another version.
  [[nodiscard]] static Result<NodeDirectory> open(const std::string& path,
                                                  const DirectoryOptions& options);

  // Returns the error that would stop `open` and `open_store` before they read rows. It changes
  // nothing and takes no lock, so a node may be running there.
  [[nodiscard]] static Result<void> check(const std::string& path,
                                          const ExpectedIdentity& expected);

  // Returns nothing if the directory is empty, or if the creation of its store was interrupted.
  [[nodiscard]] const std::optional<Identity>& identity() const { return identity_; }
  // Creates an empty store with this identity. After a crash, the store is either complete or
  // treated as absent. The directory must not have an identity yet.
  [[nodiscard]] Result<void> found(const Identity& identity, Fatal& fatal);
  // Removes the store, which must not be open. A crash leaves it whole, or treated as absent.
  [[nodiscard]] Result<void> remove_store();
  // Rewrites FORMAT if it names a lower format. A crash leaves the old or the new file.
  [[nodiscard]] Result<void> raise_format(unsigned format);

  // Opens the store, which must match `expected`. The directory must have an identity. The markers
  // say how far the rows were synced. `fatal` must outlive the opened store.
  [[nodiscard]] Result<OpenedStore> open_store(const ExpectedIdentity& expected,
                                               RowsOptions options, Fatal& fatal) const;

  // Returns true if the disk was so full at this start that the ballast was released.
  [[nodiscard]] bool ballast_released() const { return ballast_released_; }
  [[nodiscard]] Ballast& ballast() { return ballast_; }
  [[nodiscard]] const Space& space() const { return space_; }

 private:
  NodeDirectory(std::string path, LockFile lock, const DirectoryOptions& options);
  [[nodiscard]] std::string file(std::string_view name) const;
  [[nodiscard]] Result<void> read_identity();
  [[nodiscard]] Result<void> clear_unfinished() const;

  std::string path_;
  LockFile lock_;
  Space space_;
  Ballast ballast_;
  std::optional<Identity> identity_;
  bool ballast_released_ = false;
};

}  // namespace godwit::storage::rocks
