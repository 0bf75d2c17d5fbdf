// Appends numbers to a buffer as big-endian bytes, and reads them from the front of a view.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/bytes.h"

namespace godwit {

// Appends the lowest `size` bytes of `value`. `size` is 1 to 8.
inline void put_big_endian(Bytes& to, std::uint64_t value, std::size_t size) {
  for (std::size_t place = size; place > 0; --place) {
    to.push_back(static_cast<std::byte>(value >> (8 * (place - 1))));
  }
}

// Reads numbers and byte ranges from the front of the input, without copying. After a read beyond
// the end, `ok` is false and every further read gives zero or an empty range.
class BigEndianReader {
 public:
  explicit BigEndianReader(ByteView bytes) : bytes_(bytes), size_(bytes.size()) {}

  // Callers know `size` when they are compiled, so inlining removes most of the work.
  [[nodiscard, gnu::always_inline]] std::uint64_t number(std::size_t size) {
    const ByteView taken = run(size);
    if (taken.size() != size) {
      return 0;
    }
    std::uint64_t value = 0;
#pragma GCC unroll 8
    for (std::size_t at = 0; at < size; ++at) {
      value = value << 8 | std::to_integer<std::uint64_t>(taken[at]);
    }
    return value;
  }
  [[nodiscard, gnu::always_inline]] ByteView run(std::size_t size) {
    if (size > bytes_.size()) {
      ok_ = false;
      bytes_ = {};
      return {};
    }
    const ByteView taken = bytes_.first(size);
    bytes_ = bytes_.subspan(size);
    return taken;
  }

  [[nodiscard]] bool ok() const { return ok_; }
  [[nodiscard]] std::size_t left() const { return bytes_.size(); }
  [[nodiscard]] std::size_t offset() const { return size_ - bytes_.size(); }

 private:
  ByteView bytes_;
  std::size_t size_;
  bool ok_ = true;
};

}  // namespace godwit
