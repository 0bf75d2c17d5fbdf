// A ByteQueue holds waiting bytes in one piece. It holds no memory while it is empty.
#pragma once

#include <cstddef>

#include "base/bytes.h"

namespace godwit::relay {

class ByteQueue {
 public:
  void push(ByteView bytes) { append(bytes_, bytes); }
  void pop(std::size_t count) {
    begin_ += count;
    if (begin_ > size()) {
      bytes_ = Bytes(view().begin(), view().end());
      begin_ = 0;
    }
  }
  [[nodiscard]] ByteView view() const { return ByteView(bytes_).subspan(begin_); }
  [[nodiscard]] std::size_t size() const { return bytes_.size() - begin_; }
  [[nodiscard]] bool empty() const { return size() == 0; }

 private:
  Bytes bytes_;
  std::size_t begin_ = 0;
};

}  // namespace godwit::relay
