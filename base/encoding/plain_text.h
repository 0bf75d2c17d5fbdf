// These functions normalize text that people have typed, and make it safe to display.
//
// They are pure, and any thread may call them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace godwit {

// Removes spaces and tabs from both ends.
[[nodiscard]] std::string_view without_blanks(std::string_view text);
// Changes ASCII letters only.
[[nodiscard]] std::string in_lower_case(std::string_view text);

// Returns the length of the first character, or 0 if it is unsafe for a terminal: a control
// character (C0, DEL, C1), a character that is invisible or reorders the line, or a byte that is
// not UTF-8.
[[nodiscard]] std::size_t printable_length(std::string_view text);
// Returns the text with unsafe characters written as \u001B, and invalid bytes as \xFF.
[[nodiscard]] std::string printable(std::string_view text);

// Names a barely visible character that an editor or a web page may have put into the line, to
// explain why the line was refused. Returns an empty text if there is no such character.
[[nodiscard]] std::string_view odd_character_in(std::string_view line);

}  // namespace godwit
