// A Body collects a body that has a Content-Length or comes in chunks (RFC 9112, sections 6
// and 7). Its memory grows with the bytes that have arrived, whatever a length claims.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/http/message.h"

namespace godwit::http {

class Body {
 public:
  // A line with a chunk's size and extensions has this limit, and so have all trailers together.
  static constexpr std::size_t kLineBytesMax = 1'024;

  // Without a length, the body comes in chunks.
  Body(std::optional<std::size_t> length, std::size_t bytes_max);

  // Removes from `input` what belongs to the body. An unfinished line stays there.
  [[nodiscard]] Result<void, Refusal> take(std::string_view& input);
  [[nodiscard]] bool is_complete() const { return expected_ == Expected::kNothing; }
  [[nodiscard]] std::string_view text() const { return text_; }
  [[nodiscard]] std::string release() { return std::move(text_); }

 private:
  enum class Expected : std::uint8_t { kWhole, kSize, kChunk, kChunkEnd, kTrailer, kNothing };

  void take_bytes(std::string_view& input);
  [[nodiscard]] Result<void, Refusal> take_line(std::string_view line);
  [[nodiscard]] Result<void, Refusal> take_size(std::string_view line);

  std::string text_;
  std::size_t missing_;
  std::size_t bytes_max_;
  std::size_t ignored_bytes_ = 0;  // Extensions and trailers are not kept.
  Expected expected_ = Expected::kSize;
};

}  // namespace godwit::http
