#include "base/os/text_decode.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace godwit::os {
namespace {

constexpr std::uint32_t kByteOrderMark = 0xFEFF;
constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";

struct WideEncoding {
  std::string_view name;
  std::size_t unit_bytes;
  bool is_big_endian;

  [[nodiscard]] std::uint32_t unit(std::string_view bytes, std::size_t at) const {
    std::uint32_t value = 0;
    for (std::size_t i = 0; i < unit_bytes; ++i) {
      const std::size_t from = at + (is_big_endian ? i : unit_bytes - 1 - i);
      value = value << 8U | static_cast<unsigned char>(bytes[from]);
    }
    return value;
  }
};

// UTF-32 comes first, because its little-endian mark begins like that of UTF-16.
constexpr std::array kWideEncodings = {
    WideEncoding{"UTF-32", 4, false}, WideEncoding{"UTF-32", 4, true},
    WideEncoding{"UTF-16", 2, false}, WideEncoding{"UTF-16", 2, true}};

// A text without a byte order mark shows its encoding by its ASCII characters, whose other bytes
// are zero. UTF-8 text has no zero bytes, and random bytes have few.
bool looks_like(const WideEncoding& encoding, std::string_view bytes) {
  std::size_t units = 0;
  std::size_t ascii = 0;
  for (std::size_t at = 0; at + encoding.unit_bytes <= bytes.size(); at += encoding.unit_bytes) {
    const std::uint32_t unit = encoding.unit(bytes, at);
    if (unit < '\t') {
      return false;
    }
    ++units;
    ascii += unit < 0x7F ? 1 : 0;
  }
  return ascii >= 2 && ascii * 3 > units;
}

const WideEncoding* find_wide_encoding(std::string_view bytes) {
  for (const WideEncoding& encoding : kWideEncodings) {
    if (bytes.size() >= encoding.unit_bytes && encoding.unit(bytes, 0) == kByteOrderMark) {
      return &encoding;
    }
  }
  for (const WideEncoding& encoding : kWideEncodings) {
    if (looks_like(encoding, bytes)) {
      return &encoding;
    }
  }
  return nullptr;
}

void append_code_point(std::string& text, std::uint32_t point) {
  constexpr std::array<std::uint32_t, 4> kLeads = {0x00, 0xC0, 0xE0, 0xF0};
  constexpr std::array<std::uint32_t, 3> kLonger = {0x80, 0x800, 0x10000};
  auto following = static_cast<std::size_t>(
      std::ranges::count_if(kLonger, [&](std::uint32_t first) { return point >= first; }));
  text += static_cast<char>(kLeads.at(following) | point >> (6 * following));
  while (following-- > 0) {
    text += static_cast<char>(0x80U | (point >> (6 * following) & 0x3FU));
  }
}

// Returns false at the first invalid code unit. `text` then holds everything before that unit.
bool wide_to_utf8(const WideEncoding& encoding, std::string_view bytes, std::string& text) {
  text.reserve(bytes.size() / 2 * 3);  // No reallocation leaves a copy of a secret behind.
  for (std::size_t at = 0; at < bytes.size(); at += encoding.unit_bytes) {
    if (at + encoding.unit_bytes > bytes.size()) {
      return false;
    }
    std::uint32_t point = encoding.unit(bytes, at);
    if (encoding.unit_bytes == 2 && point >> 10U == 0xD800U >> 10U && at + 4 <= bytes.size() &&
        encoding.unit(bytes, at + 2) >> 10U == 0xDC00U >> 10U) {
      at += 2;
      point = 0x10000U + ((point & 0x3FFU) << 10U | (encoding.unit(bytes, at) & 0x3FFU));
    }
    if ((point >= 0xD800 && point <= 0xDFFF) || point > 0x10FFFF) {
      return false;
    }
    append_code_point(text, point);
  }
  return true;
}

std::string with_line_feeds(std::string_view text) {
  // A tool may have added one line feed to the end of a text whose lines end with CR.
  const bool has_feeds = text.substr(0, text.find_last_not_of("\r\n") + 1).contains('\n');
  const std::string_view ends = has_feeds ? "\n" : "\r\n";
  std::string plain;
  plain.reserve(text.size());
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(ends), text.size());
    std::string_view line = text.substr(0, end);
    text.remove_prefix(end);
    // Concatenated files have a byte order mark in the middle.
    while (line.starts_with(kUtf8Mark)) {
      line.remove_prefix(kUtf8Mark.size());
    }
    plain += line.substr(0, line.find_last_not_of('\r') + 1);
    if (!text.empty()) {
      plain += '\n';
      text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
    }
  }
  return plain;
}

}  // namespace

Result<std::string> decode_text(std::string_view bytes) {
  const WideEncoding* encoding = find_wide_encoding(bytes);
  if (encoding == nullptr) {
    return with_line_feeds(bytes);
  }
  std::string text;
  if (!wide_to_utf8(*encoding, bytes, text)) {
    return fail(Error{fmt::format("the text is {}, but line {} is not; save it as UTF-8",
                                  encoding->name, 1 + std::ranges::count(text, '\n'))});
  }
  return with_line_feeds(text);
}

bool is_wide_text(std::string_view bytes) { return find_wide_encoding(bytes) != nullptr; }

Bytes first_line_of_secret(std::string_view bytes) {
  const WideEncoding* encoding = find_wide_encoding(bytes);
  std::string decoded;
  std::string_view line = bytes;
  if (encoding != nullptr && wide_to_utf8(*encoding, bytes, decoded)) {
    line = decoded;
  }
  if (line.starts_with(kUtf8Mark)) {
    line.remove_prefix(kUtf8Mark.size());
  }
  line = line.substr(0, line.find('\n'));
  if (line.ends_with('\r')) {
    line.remove_suffix(1);
  }
  Bytes secret(as_bytes(line).begin(), as_bytes(line).end());
  ::explicit_bzero(decoded.data(), decoded.size());
  return secret;
}

}  // namespace godwit::os
