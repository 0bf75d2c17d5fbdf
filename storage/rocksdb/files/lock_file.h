// The lock file allows only one process at a time to use a directory.
#pragma once

#include <string>

#include "base/os/file.h"
#include "base/result.h"

namespace godwit::storage::rocks {

// Holds the lock until the object is destroyed or its process ends in any way. The object is
// movable. Thread: any.
class LockFile {
 public:
  // Creates the file if it is missing. The error names the process that has the lock.
  [[nodiscard]] static Result<LockFile> take(const std::string& path);

 private:
  explicit LockFile(os::Descriptor file) : file_(std::move(file)) {}
  os::Descriptor file_;
};

}  // namespace godwit::storage::rocks
