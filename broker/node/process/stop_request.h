// StopRequest tells the process to stop. The first signal requests an orderly stop, and a second
// signal ends the process at once.
#pragma once

#include <condition_variable>
#include <mutex>
#include <string_view>

namespace godwit::node {

// Thread: any.
class StopRequest {
 public:
  // Returns true for the first request only. `why` must be a string literal.
  bool request(std::string_view why) {
    const std::lock_guard lock(mutex_);
    if (!why_.empty()) {
      return false;
    }
    why_ = why;
    bell_.notify_all();
    return true;
  }

  // Blocks until a stop is requested, and returns the reason.
  [[nodiscard]] std::string_view wait() {
    std::unique_lock lock(mutex_);
    bell_.wait(lock, [this] { return !why_.empty(); });
    return why_;
  }

 private:
  // The event happens only once, so a condition variable is enough and no mailbox is needed.
  std::mutex mutex_;
  std::condition_variable bell_;
  std::string_view why_;  // Guarded by mutex_.
};

}  // namespace godwit::node
