// Helps with text that people have typed: reads its words, and displays it safely.
//
// Thread: any. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace godwit {

// Takes spaces and tabs off both ends.
[[nodiscard]] std::string_view without_blanks(std::string_view text);
// Changes ASCII letters only.
[[nodiscard]] std::string in_lower_case(std::string_view text);

// Returns the length of the first character, or 0 if a terminal must not get it: a control
// character (C0, DEL, C1), one that is invisible or reorders the line, or a byte that is not UTF-8.
[[nodiscard]] std::size_t printable_length(std::string_view text);
// Writes such characters as \u001B and such bytes as \xFF.
[[nodiscard]] std::string printable(std::string_view text);

// Names a character that an editor or a web page has put into the line and that its writer can
// hardly see. It explains why a line was refused. Empty if there is none.
[[nodiscard]] std::string_view odd_character_in(std::string_view line);

}  // namespace godwit
