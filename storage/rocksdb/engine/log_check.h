// Checks RocksDB's logs (the write-ahead logs and the MANIFEST) before RocksDB reads them.
//
// RocksDB treats a record that extends past the end of its file as a write that a crash cut off,
// and zeros as space that was never written. It reports neither. So one flipped bit in a record's
// length hides all later records, even acknowledged ones. This check finds intact records after a
// bad one, which no crash leaves in a file that is written in order.
//
// This code only reads; the format is in docs/internals/storage.md. Thread: any.
#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::storage::rocks {

struct LogEnd {
  std::uint64_t whole_bytes = 0;  // Length of the unbroken run of whole records from the start.
  // Number of bytes after that run. A crash leaves such bytes at the end of the last log, and so
  // does damage there.
  std::uint64_t rest_bytes = 0;
  // Those bytes contain a whole record, so something before that record is damaged.
  bool records_behind = false;
};

// `content` is the whole log.
[[nodiscard]] LogEnd find_log_end(ByteView content);
[[nodiscard]] Result<LogEnd> find_log_end_of_file(const std::string& path);

}  // namespace godwit::storage::rocks
