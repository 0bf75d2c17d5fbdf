// The RowReader reads retained messages from the disk, so that no I/O thread waits for that. Its
// thread begins with the first read.
//
// NodeShards owns it. `post` is called on the shard server's thread, which also bounds the queue.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <vector>

#include "base/threads/runner.h"
#include "broker/shard_server/server/routes/stored_values.h"

namespace godwit::node {

class RowReader {
 public:
  using Reads = std::vector<shard_server::RowRead>;

  // `rows` outlives this object. The reader's thread calls `finished`, which must not block.
  RowReader(const storage::Reader& rows, std::function<void(Reads)> finished)
      : rows_(rows), finished_(std::move(finished)) {}
  ~RowReader() { stop(); }
  RowReader(const RowReader&) = delete;
  RowReader& operator=(const RowReader&) = delete;

  void post(Reads reads);
  // Drops what waits.
  void stop();

 private:
  void run();

  const storage::Reader& rows_;
  const std::function<void(Reads)> finished_;
  bool has_thread_ = false;
  ThreadRunner thread_;
  std::mutex mutex_;  // Guards the following fields.
  std::condition_variable posted_;
  std::deque<Reads> waiting_;
  bool is_stopped_ = false;
};

}  // namespace godwit::node
