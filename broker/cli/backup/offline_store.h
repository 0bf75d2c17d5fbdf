// An OfflineStore is the store of a node that does not run, as a command opens it. It holds the
// directory's lock, so no node can start meanwhile. A disk error ends the process with exit code 3.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "cluster/membership/report.h"
#include "storage/rocksdb/node_directory.h"

namespace godwit::cli {

class OfflineStore final : private storage::rocks::Fatal {
 public:
  // `advice` is printed after a disk error.
  explicit OfflineStore(std::string advice) : advice_(std::move(advice)) {}

  // Call one of these two first. `create` needs a directory that is empty or does not exist.
  [[nodiscard]] Result<void> find(const std::string& path);
  [[nodiscard]] Result<void> create(const std::string& path,
                                    const storage::rocks::Identity& identity);
  [[nodiscard]] Result<void> open(const storage::rocks::RowsOptions& options = {});
  // Closes the store that `create` has made, and removes it.
  [[nodiscard]] Result<void> destroy() {
    opened_.reset();
    return directory_->remove_store();
  }

  [[nodiscard]] const std::string& path() const { return path_; }
  // Returns the time with which a node would start now (store/node_time.h).
  [[nodiscard]] std::uint64_t time() const;
  [[nodiscard]] const storage::rocks::Identity& identity() const { return *directory_->identity(); }
  [[nodiscard]] storage::rocks::OpenedStore& opened() { return opened_.value(); }
  [[nodiscard]] storage::rocks::RocksStore& rows() { return *opened().rows.store; }
  [[nodiscard]] storage::MarkerStore& markers() { return *opened().markers.file; }

 private:
  [[noreturn]] void end(std::string_view what) override;

  const std::string advice_;
  std::string path_;
  std::optional<storage::rocks::NodeDirectory> directory_;
  std::optional<storage::rocks::OpenedStore> opened_;
};

// A StoredPlacement says which shards belong into a store, by its membership record.
class StoredPlacement {
 public:
  StoredPlacement(const storage::Reader& rows, std::uint16_t shard_count);

  // Returns true too if the record cannot be read.
  [[nodiscard]] bool may_be_spread() const { return is_unreadable_ || is_spread(); }
  [[nodiscard]] bool is_elsewhere(ShardId shard) const;
  // Returns nothing unless the store belongs to a member of a cluster.
  [[nodiscard]] std::optional<membership::Foundation> foundation() const {
    return record_.state ? std::optional(record_.state->foundation) : std::nullopt;
  }

 private:
  [[nodiscard]] bool is_spread() const { return record_.state && record_.state->is_spread(); }

  membership::Record record_;
  bool is_unreadable_ = false;
};

}  // namespace godwit::cli
