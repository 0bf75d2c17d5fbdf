// Runs callbacks in order, each when all work up to its number is done (shards/pending_acks.h,
// shards/pending_retained.h).
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <utility>

namespace godwit::front {

class WhenDone {
 public:
  // `last` must not be smaller than in the previous call.
  void add(std::uint64_t last, std::function<void()> next) {
    waiting_.emplace_back(last, std::move(next));
  }
  // Reports that all work before `first` is done, and runs the callbacks that are due.
  void done_before(std::uint64_t first) {
    while (!waiting_.empty() && waiting_.front().first < first) {
      const std::function<void()> next = std::move(waiting_.front().second);
      waiting_.pop_front();
      next();
    }
  }

 private:
  std::deque<std::pair<std::uint64_t, std::function<void()>>> waiting_;
};

}  // namespace godwit::front
