// The errors that reading the store can report. A failed write has no error value: it ends the
// process.
#pragma once

#include <cstdint>
#include <string>

namespace godwit::storage {

enum class ErrorKind : std::uint8_t {
  kDamaged,  // The data on disk has a wrong checksum or format.
  kFailed,   // The disk could not be read.
};

struct StorageError {
  ErrorKind kind = ErrorKind::kFailed;
  std::string text;  // Names the file and the problem, for the operator.
};

}  // namespace godwit::storage
