// The process ends when the disk fails during a write, because the disk's content is then unknown.
// A write that was reported as failed may be there after the next start, because the page cache
// still had it. A retry that was reported as successful may be missing.
#pragma once

#include <string_view>

namespace godwit::storage::rocks {

// Thread: any, including RocksDB's own. The object must outlive everything that was opened with it.
class Fatal {
 public:
  virtual ~Fatal() = default;
  // `what` tells the operator the file, the operation and the system's error.
  [[noreturn]] virtual void end(std::string_view what) = 0;
};

// Writes one line to standard error and calls abort(). No destructor runs, so nothing is flushed,
// acknowledged or cleaned up.
class AbortOnFailure final : public Fatal {
 public:
  [[noreturn]] void end(std::string_view what) override;
};

}  // namespace godwit::storage::rocks
