// Receives RocksDB's log lines. While the store opens, they are RocksDB's only report of data that
// its recovery left out.
#pragma once

#include <rocksdb/env.h>

#include <mutex>
#include <string>
#include <vector>

#include "base/telemetry/log.h"

namespace godwit::storage::rocks {

// Thread: any. The mutex is needed for lines from RocksDB's own threads. They are rare, because
// only warnings and errors are logged.
class EngineLog final : public rocksdb::Logger {
 public:
  explicit EngineLog(const Log* log)
      : rocksdb::Logger(rocksdb::InfoLogLevel::WARN_LEVEL), log_(log) {}

  // Returns the lines that were logged while the store opened. Later lines go only to the log.
  [[nodiscard]] std::vector<std::string> take_lines();

  using rocksdb::Logger::Logv;
  void Logv(rocksdb::InfoLogLevel level, const char* format, va_list arguments) override;

 private:
  const Log* log_;  // May be null.
  std::mutex mutex_;
  bool opening_ = true;             // Guarded by mutex_.
  std::vector<std::string> lines_;  // Guarded by mutex_.
};

}  // namespace godwit::storage::rocks
