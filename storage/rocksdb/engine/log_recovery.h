// Prepares RocksDB's logs for opening. An unfinished write that a crash left is reported, and is
// marked for truncation if it is certain that a crash left it. Damage that no crash leaves is
// refused.
//
// Only this room's code for opening the store uses this header.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "storage/rocksdb/engine/rocks_store.h"

namespace godwit::storage::rocks {

// Advice for the operator of a damaged store.
inline constexpr std::string_view kWhatToDo =
    "A node of a cluster: move the directory away while the others run, and start the node again; "
    "they fill it. A single node: restore a backup, or take what is left with `godwit recover "
    "--accept-loss`.";

struct LogFindings {
  Recovery recovery;
  // A log that must be truncated before RocksDB opens the store.
  struct Cut {
    std::string path;
    std::uint64_t bytes_left = 0;
  };
  std::optional<Cut> cut;
};

// Checks the logs of the store at `path`, which must not be open. It changes nothing.
[[nodiscard]] Result<LogFindings> check_logs(const std::string& path, const RowsOptions& options);

}  // namespace godwit::storage::rocks
