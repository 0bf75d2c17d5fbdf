// Reads standard input as messages: all of it as one, or line by line without waiting for more
// input than is available.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace godwit::cli {

// Reads to the end of the input and returns all of it. More than `bytes_max` bytes are an error.
[[nodiscard]] Result<std::string> read_to_end(int descriptor, std::size_t bytes_max);

class LineReader {
 public:
  // Lines of more than `bytes_max` are an error.
  LineReader(int descriptor, std::size_t bytes_max)
      : descriptor_(descriptor), bytes_max_(bytes_max) {}

  // Reads once; call it when the descriptor is readable.
  [[nodiscard]] Result<void> fill();
  // Returns the next line without its line end, or nothing until more is read. The view is valid
  // until the next `fill`. The last line of the input needs no line end.
  [[nodiscard]] std::optional<std::string_view> next();
  // Returns true if the input has ended and every line was taken.
  [[nodiscard]] bool done() const { return at_end_ && begin_ == buffer_.size(); }
  [[nodiscard]] int descriptor() const { return descriptor_; }

 private:
  const int descriptor_;
  const std::size_t bytes_max_;
  std::string buffer_;
  std::size_t begin_ = 0;     // Offset of the first byte that `next` has not returned.
  std::size_t searched_ = 0;  // The search for a line end resumes at this offset.
  bool at_end_ = false;
};

}  // namespace godwit::cli
