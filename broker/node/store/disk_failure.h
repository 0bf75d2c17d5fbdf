// Handles a disk failure: logs one line and ends the process with kExitDisk. No code runs during
// the exit that could still write, reply or clean up.
#pragma once

#include <string_view>

#include "base/telemetry/log.h"
#include "storage/rocksdb/files/fatal.h"

namespace godwit::node {

// Thread: any.
class DiskFailure final : public storage::rocks::Fatal {
 public:
  explicit DiskFailure(Log log) : log_(std::move(log)) {}
  [[noreturn]] void end(std::string_view what) override;

 private:
  const Log log_;
};

}  // namespace godwit::node
