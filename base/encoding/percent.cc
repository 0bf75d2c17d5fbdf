#include "base/encoding/percent.h"

#include <charconv>

#include "base/encoding/hex.h"

namespace godwit {

std::string percent_encoded(std::string_view text) {
  std::string encoded;
  for (const char letter : text) {
    if ((letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
        (letter >= '0' && letter <= '9') || letter == '-' || letter == '_' || letter == '~') {
      encoded += letter;
    } else {
      encoded += '%' + to_hex(as_bytes(std::string_view(&letter, 1)));
    }
  }
  return encoded;
}

std::optional<std::string> percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      decoded += text[at];
      continue;
    }
    const std::string_view digits = text.substr(at + 1, 2);
    unsigned char byte = 0;
    if (digits.size() != 2 ||
        std::from_chars(digits.begin(), digits.end(), byte, 16).ptr != digits.end()) {
      return std::nullopt;
    }
    decoded += static_cast<char>(byte);
    at += 2;
  }
  return decoded;
}

}  // namespace godwit
