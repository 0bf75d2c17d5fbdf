// Fifo is a queue of sixteen bytes with contiguous elements. They are removed at the front, and
// occasionally in the middle. It suits state that exists once per session and is usually empty: an
// empty std::deque takes half a kilobyte.
//
// A popped element leaves an empty slot until the later elements move up or the queue is empty.
// Adding thus moves an element once or twice in total, and references stay valid until the next
// element is added.
//
// The class is a pure value type, used on its owner's thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/check.h"
#include "base/containers/thin_vector.h"

namespace godwit {

template <class T>
class Fifo {
 public:
  using iterator = T*;

  Fifo() = default;
  Fifo(const Fifo&) = default;
  Fifo(Fifo&& other) noexcept
      : elements_(std::move(other.elements_)), taken_(std::exchange(other.taken_, 0)) {}
  Fifo& operator=(Fifo other) noexcept {
    std::swap(elements_, other.elements_);
    std::swap(taken_, other.taken_);
    return *this;
  }
  ~Fifo() = default;

  [[nodiscard]] std::size_t size() const { return elements_.size() - taken_; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  // Returns the number of elements for which memory is allocated.
  [[nodiscard]] std::size_t capacity() const { return elements_.capacity(); }

  [[nodiscard]] T* begin() { return elements_.begin() + taken_; }
  [[nodiscard]] T* end() { return elements_.end(); }
  [[nodiscard]] const T* begin() const { return elements_.begin() + taken_; }
  [[nodiscard]] const T* end() const { return elements_.end(); }
  [[nodiscard]] T& front() { return elements_[taken_]; }
  [[nodiscard]] const T& front() const { return elements_[taken_]; }
  [[nodiscard]] T& back() { return elements_.back(); }
  [[nodiscard]] const T& back() const { return elements_.back(); }

  void push_back(T element) {
    if (elements_.size() == elements_.capacity() && taken_ > elements_.size() / 2) {
      move_up();
    }
    elements_.push_back(std::move(element));
  }

  T pop_front() {
    DCHECK(!empty());
    T element = std::exchange(elements_[taken_], T());
    ++taken_;
    forget_if_empty();
    return element;
  }

  void erase(T* at) {
    if (at == begin()) {
      pop_front();
    } else {
      elements_.erase(at);
    }
  }

  // Also frees the memory.
  void clear() {
    elements_.clear();
    taken_ = 0;
  }

 private:
  // An empty queue keeps up to this capacity, so that light traffic does not allocate each time.
  static constexpr std::size_t kKept = 8;

  void move_up() {
    std::move(begin(), end(), elements_.begin());
    elements_.resize(size());
    taken_ = 0;
  }

  void forget_if_empty() {
    if (!empty()) {
      return;
    }
    if (elements_.capacity() > kKept) {
      clear();
    } else {
      elements_.resize(0);
      taken_ = 0;
    }
  }

  ThinVector<T> elements_;
  std::uint32_t taken_ = 0;  // Number of empty slots at the front.
};

}  // namespace godwit
