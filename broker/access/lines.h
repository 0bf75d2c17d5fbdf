// These helpers split a file into lines and format errors with their position, for the two parsers
// of this room. They are pure and private to the room.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/encoding/plain_text.h"
#include "base/result.h"

namespace godwit::access {

class Lines {
 public:
  explicit Lines(std::string_view text) : rest_(text) {}

  // Returns false at the end of the text. Removes the line ending, LF or CR LF.
  bool next(std::string_view& line) {
    if (rest_.empty()) {
      return false;
    }
    const std::size_t end = rest_.find('\n');
    line = rest_.substr(0, end);
    rest_.remove_prefix(end == std::string_view::npos ? rest_.size() : end + 1);
    if (line.ends_with('\r')) {
      line.remove_suffix(1);
    }
    ++number_;
    return true;
  }
  // Returns the number of the line that `next` gave last, counted from 1.
  [[nodiscard]] std::size_t number() const { return number_; }

 private:
  std::string_view rest_;
  std::size_t number_ = 0;
};

[[nodiscard]] inline Error error_at(std::string_view file_name, std::size_t line,
                                    std::string_view sentence) {
  std::string text(file_name);
  text.append(":").append(std::to_string(line)).append(": ").append(sentence);
  return {std::move(text)};
}

[[nodiscard]] inline std::string in_quotes(std::string_view text) {
  constexpr std::size_t kShownBytesMax = 200;
  return "\"" + std::string(text.substr(0, kShownBytesMax)) +
         (text.size() > kShownBytesMax ? "…\"" : "\"");
}

// Appends the likely cause to the error text for a refused line, if it has an unusual character.
[[nodiscard]] inline std::string with_odd_character(std::string sentence, std::string_view line) {
  if (const std::string_view odd = odd_character_in(line); !odd.empty()) {
    sentence.append("; ").append(odd);
  }
  return sentence;
}

}  // namespace godwit::access
