// Mailbox is a bounded queue: many threads post, and one thread drains.
//
// The mutex is a deliberate exception. A post or a drain holds it only for a move or a swap, a turn
// posts at most one batch to each receiver, and a lock-free queue would allocate per item or be
// harder to bound. The receiver is woken only if it may be asleep: at most once between two drains,
// however many threads post.
//
// Any thread may post; only the owner's thread drains.
#pragma once

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

namespace godwit {

// Wakes the receiving thread (with an eventfd in production). Thread: any.
class Waker {
 public:
  virtual ~Waker() = default;
  virtual void wake() = 0;
};

template <class Item>
class Mailbox {
 public:
  // The mailbox keeps at most this many finished items for reuse by posting threads.
  static constexpr std::size_t kFinishedMax = 8;

  // `capacity` items may wait before `post` refuses. `waker` outlives the mailbox.
  Mailbox(std::size_t capacity, Waker& waker) : capacity_(capacity), waker_(&waker) {}

  // Returns false if the mailbox is full or closed: `item` is untouched, and the caller slows its
  // source. Otherwise `item` is moved from, and may now hold an item that the owner has finished.
  [[nodiscard]] bool post(Item& item) {
    bool ring = false;
    {
      const std::lock_guard lock(mutex_);
      if (closed_ || items_.size() >= capacity_) {
        return false;
      }
      ring = items_.empty();
      items_.push_back(std::move(item));
      if (!finished_.empty()) {
        item = std::move(finished_.back());
        finished_.pop_back();
      }
    }
    if (ring) {
      waker_->wake();
    }
    return true;
  }

  // Posts regardless of the capacity, for items that must not be lost and are bounded elsewhere
  // (replies, stop). Returns false only if the mailbox is closed.
  bool post_always(Item item) {
    bool ring = false;
    {
      const std::lock_guard lock(mutex_);
      if (closed_) {
        return false;
      }
      ring = items_.empty();
      items_.push_back(std::move(item));
    }
    if (ring) {
      waker_->wake();
    }
    return true;
  }

  // Swaps the waiting items into `out`, which the owner keeps between calls so that the two
  // vectors are reused. `out` must be empty.
  void drain(std::vector<Item>& out) {
    const std::lock_guard lock(mutex_);
    out.swap(items_);
  }
  // Drains into `out` and hands `finished` back to the posting threads. The memory of an item is
  // then reused, instead of being allocated on one thread and freed on another. Items beyond
  // kFinishedMax stay in `finished`.
  void drain(std::vector<Item>& out, std::vector<Item>& finished) {
    const std::lock_guard lock(mutex_);
    out.swap(items_);
    while (!finished.empty() && finished_.size() < kFinishedMax) {
      finished_.push_back(std::move(finished.back()));
      finished.pop_back();
    }
  }

  // Refuses all further posts. Waiting items can still be drained.
  void close() {
    const std::lock_guard lock(mutex_);
    closed_ = true;
  }
  // Says whether the owner has closed the mailbox. If so, a refused item has no receiver any more.
  [[nodiscard]] bool closed() {
    const std::lock_guard lock(mutex_);
    return closed_;
  }

 private:
  const std::size_t capacity_;
  Waker* const waker_;

  std::mutex mutex_;
  std::vector<Item> items_;     // Guarded by mutex_.
  std::vector<Item> finished_;  // Guarded by mutex_.
  bool closed_ = false;         // Guarded by mutex_.
};

}  // namespace godwit
