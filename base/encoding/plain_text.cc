#include "base/encoding/plain_text.h"

#include <algorithm>
#include <array>
#include <cstdint>

namespace godwit {
namespace {

struct Character {
  std::uint32_t point = 0;
  std::size_t length = 0;  // 0: the bytes are not UTF-8.
};

// `text` is not empty.
Character first_character(std::string_view text) {
  const std::uint32_t lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) {
    return {lead, 1};
  }
  const std::size_t length = 2U + (lead >= 0xE0 ? 1U : 0U) + (lead >= 0xF0 ? 1U : 0U);
  if (lead < 0xC2 || lead > 0xF4 || text.size() < length) {
    return {};
  }
  std::uint32_t point = lead & (0x7FU >> length);
  for (const char c : text.substr(1, length - 1)) {
    const std::uint32_t byte = static_cast<unsigned char>(c);
    if ((byte & 0xC0U) != 0x80) {
      return {};
    }
    point = point << 6U | (byte & 0x3FU);
  }
  constexpr std::array<std::uint32_t, 3> kLeast = {0x80, 0x800, 0x10000};
  if (point < kLeast.at(length - 2) || point > 0x10FFFF || (point >= 0xD800 && point <= 0xDFFF)) {
    return {};
  }
  return {point, length};
}

bool is_invisible_point(std::uint32_t point) {
  return point == 0x200B || point == 0x200E || point == 0x200F || point == 0xFEFF ||
         (point >= 0x2028 && point <= 0x202E) || (point >= 0x2060 && point <= 0x2069);
}

void append_escape(std::string& text, std::string_view lead, std::uint32_t number,
                   unsigned digits) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  text += lead;
  while (digits-- > 0) {
    text += kDigits[number >> (4 * digits) & 0xFU];
  }
}

}  // namespace

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

std::string in_lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') {
      c = static_cast<char>(c - 'A' + 'a');
    }
  }
  return lower;
}

std::size_t printable_length(std::string_view text) {
  if (text.empty()) {
    return 0;
  }
  const auto [point, length] = first_character(text);
  const bool is_control = point < 0x20 || (point >= 0x7F && point <= 0x9F);
  return is_control || is_invisible_point(point) ? 0 : length;
}

std::string printable(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const auto [point, length] = first_character(text);
    if (length == 0) {
      append_escape(shown, "\\x", static_cast<unsigned char>(text.front()), 2);
    } else if (printable_length(text) == 0) {
      append_escape(shown, "\\u", point, 4);
    } else {
      shown += text.substr(0, length);
    }
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return shown;
}

std::string_view odd_character_in(std::string_view line) {
  while (!line.empty()) {
    const auto [point, length] = first_character(line);
    if (length == 0) {
      return "the line is not UTF-8; save the file as UTF-8";
    }
    if (point == 0) {
      return "the line has zero bytes, as if it were added in UTF-16; save the file as UTF-8";
    }
    if (point == '\r') {
      return "the line has a carriage return in it; save the file with one kind of line ends";
    }
    if ((point >= 0x2018 && point <= 0x201F) || point == 0xAB || point == 0xBB) {
      return "the line has curly quotes; text stands in straight quotes (\")";
    }
    if (point == 0xA0 || point == 0x202F || point == 0x3000 ||
        (point >= 0x2000 && point <= 0x200A)) {
      return "the line has a non-breaking or typographic space; type a plain space";
    }
    if (is_invisible_point(point)) {
      return "the line has an invisible character; type it again";
    }
    line.remove_prefix(length);
  }
  return {};
}

}  // namespace godwit
