// A Rest holds the received bytes of one connection that could not be used yet: the beginning of a
// packet, or input that is held back. A Rest owns memory only while it has such bytes, and never
// more than about twice the bytes that have arrived, whatever a length field claims.
//
// The cost of copying is linear in the number of bytes, however small the pieces are: the buffer
// grows by doubling, and consuming bytes at the start only moves an offset.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "base/bytes.h"

namespace godwit::net {

class Rest {
 public:
  [[nodiscard]] bool empty() const { return begin_ == end_; }
  [[nodiscard]] std::size_t size() const { return end_ - begin_; }
  [[nodiscard]] ByteView view() const { return {bytes_.get() + begin_, size()}; }
  [[nodiscard]] std::size_t capacity() const { return capacity_; }

  void append(ByteView bytes);
  // Returns free space after the bytes, to receive into: at most `wanted`, and less if the bytes so
  // far do not justify that much memory. The caller then reports the received count to `filled`.
  [[nodiscard]] std::span<std::byte> room(std::size_t wanted);
  void filled(std::size_t count) { end_ += static_cast<std::uint32_t>(count); }
  // Consumes the first `count` bytes. The memory is freed with the last byte.
  void used(std::size_t count);

 private:
  void grow(std::size_t capacity);

  std::unique_ptr<std::byte[]> bytes_;
  std::uint32_t capacity_ = 0;
  std::uint32_t begin_ = 0;
  std::uint32_t end_ = 0;
};

}  // namespace godwit::net
