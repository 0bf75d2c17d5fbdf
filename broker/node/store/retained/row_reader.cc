#include "broker/node/store/retained/row_reader.h"

#include <utility>

namespace godwit::node {

void RowReader::post(Reads reads) {
  if (!std::exchange(has_thread_, true)) {
    thread_.start("row-reader", [this] { run(); });
  }
  const std::lock_guard lock(mutex_);
  waiting_.push_back(std::move(reads));
  posted_.notify_one();
}

void RowReader::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  posted_.notify_one();
  thread_.join();
}

void RowReader::run() {
  for (;;) {
    std::unique_lock lock(mutex_);
    posted_.wait(lock, [this] { return is_stopped_ || !waiting_.empty(); });
    if (is_stopped_) {
      return;
    }
    Reads reads = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    for (shard_server::RowRead& read : reads) {
      shard_server::read_row(rows_, read);
    }
    finished_(std::move(reads));
  }
}

}  // namespace godwit::node
