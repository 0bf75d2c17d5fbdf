#include "broker/http/body.h"

#include <charconv>

#include "base/encoding/plain_text.h"

namespace godwit::http {
namespace {

auto bad_chunks() {
  return fail(Refusal{400, "bad chunks, or their extensions or trailers are too long"});
}

}  // namespace

Body::Body(std::optional<std::size_t> length, std::size_t bytes_max)
    : missing_(length.value_or(0)), bytes_max_(bytes_max) {
  if (length.has_value()) {
    expected_ = missing_ == 0 ? Expected::kNothing : Expected::kWhole;
  }
}

Result<void, Refusal> Body::take(std::string_view& input) {
  while (!input.empty() && !is_complete()) {
    if (missing_ > 0) {
      take_bytes(input);
      continue;
    }
    const std::size_t end = input.substr(0, kLineBytesMax).find('\n');
    if (end == std::string_view::npos && input.size() < kLineBytesMax) {
      break;
    }
    // A proxy might take a lone CR or LF for the end of a line, and so see another request.
    if (end == std::string_view::npos || end == 0 || input.find('\r') != end - 1) {
      return bad_chunks();
    }
    if (auto taken = take_line(input.substr(0, end - 1)); !taken) {
      return taken;
    }
    if (ignored_bytes_ > kLineBytesMax) {
      return bad_chunks();
    }
    input.remove_prefix(end + 1);
  }
  return {};
}

void Body::take_bytes(std::string_view& input) {
  const std::string_view bytes = input.substr(0, missing_);
  text_ += bytes;
  input.remove_prefix(bytes.size());
  missing_ -= bytes.size();
  if (missing_ == 0) {
    expected_ = expected_ == Expected::kWhole ? Expected::kNothing : Expected::kChunkEnd;
  }
}

Result<void, Refusal> Body::take_line(std::string_view line) {
  if (expected_ == Expected::kSize) {
    return take_size(line);
  }
  if (line.empty()) {
    expected_ = expected_ == Expected::kTrailer ? Expected::kNothing : Expected::kSize;
  } else if (expected_ == Expected::kChunkEnd) {
    return bad_chunks();
  }
  ignored_bytes_ += line.size();
  return {};
}

Result<void, Refusal> Body::take_size(std::string_view line) {
  const auto [end, error] = std::from_chars(line.begin(), line.end(), missing_, 16);
  const std::string_view extensions(end, line.end());
  if (error != std::errc() ||
      !(extensions.empty() || without_blanks(extensions).starts_with(';'))) {
    return bad_chunks();
  }
  if (missing_ > bytes_max_ - text_.size()) {
    return fail(Refusal{413, "the body is too large"});
  }
  ignored_bytes_ += extensions.size();
  expected_ = missing_ == 0 ? Expected::kTrailer : Expected::kChunk;
  return {};
}

}  // namespace godwit::http
