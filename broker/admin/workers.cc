#include "broker/admin/workers.h"

#include <utility>

namespace godwit::admin {

bool Workers::post(std::function<void()> job) {
  const std::lock_guard lock(mutex_);
  if (is_stopping_ || jobs_.size() >= kWaitingMax) {
    return false;
  }
  jobs_.push_back(std::move(job));
  if (jobs_.size() > idle_ && threads_.size() < kThreadsMax) {
    threads_.emplace_back().start(name_, [this] { run(); });
  }
  changed_.notify_one();
  return true;
}

void Workers::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  for (ThreadRunner& thread : threads_) {
    thread.join();
  }
}

void Workers::run() {
  std::unique_lock lock(mutex_);
  while (true) {
    ++idle_;
    changed_.wait(lock, [this] { return is_stopping_ || !jobs_.empty(); });
    --idle_;
    if (jobs_.empty()) {
      return;
    }
    const std::function<void()> job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    job();
    lock.lock();
  }
}

}  // namespace godwit::admin
