// MemoryUse tells each front of a node how much memory the other fronts hold.
//
// Thread: any. Each front writes only its own cache line, and no instruction is locked.
#pragma once

#include <atomic>
#include <cstddef>
#include <vector>

#include "base/ids.h"

namespace godwit::front {

class MemoryUse {
 public:
  explicit MemoryUse(std::size_t thread_count) : lines_(thread_count) {}

  void publish(ThreadIndex self, std::size_t bytes) {
    std::atomic<std::size_t>& published = lines_[self.value()].bytes;
    // An unchanged line stays in the caches of its readers.
    if (published.load(std::memory_order_relaxed) != bytes) {
      published.store(bytes, std::memory_order_relaxed);
    }
  }

  // This function stays out of line, because only a front with much memory calls it.
  [[nodiscard, gnu::noinline]] std::size_t of_others(ThreadIndex self) const {
    std::size_t sum = 0;
    for (std::size_t thread = 0; thread < lines_.size(); ++thread) {
      sum += thread == self.value() ? 0 : lines_[thread].bytes.load(std::memory_order_relaxed);
    }
    return sum;
  }

 private:
  struct alignas(64) Line {
    std::atomic<std::size_t> bytes{0};
  };
  std::vector<Line> lines_;
};

}  // namespace godwit::front
