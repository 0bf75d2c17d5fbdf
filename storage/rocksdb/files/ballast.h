// The ballast is a file that only reserves disk space. It is deleted when a full disk would keep
// the node from starting: RocksDB writes files when it opens, so on a full disk it cannot open, not
// even to delete something.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "storage/rocksdb/files/space.h"

namespace godwit::storage::rocks {

struct BallastOptions {
  std::uint64_t bytes = std::uint64_t{256} << 20U;               // 0: none.
  std::uint64_t release_below_bytes = std::uint64_t{64} << 20U;  // Checked only at startup.
};

// Only one thread may use it.
class Ballast {
 public:
  Ballast(std::string path, BallastOptions options);

  // Returns true if the file exists with its full size.
  [[nodiscard]] bool held() const { return held_; }
  // Deletes the file if less than `release_below_bytes` is free. Returns true if it did.
  [[nodiscard]] Result<bool> release_if_low(const FreeSpace& space);
  // Reserves the space again if that leaves more than the watermark free. Returns true if the space
  // is reserved afterwards; a lack of space is not an error. It is called at startup and
  // periodically.
  [[nodiscard]] Result<bool> restore(const FreeSpace& space);

 private:
  std::string path_;
  BallastOptions options_;
  bool held_;
};

}  // namespace godwit::storage::rocks
