// Parses the flag -D of `godwit pub` and `godwit sub`. It takes NAME=VALUE for a user property of a
// message, or the three or four words that Mosquitto's clients take: PACKET PROPERTY VALUE, and
// PACKET user-property NAME VALUE. The code is pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "broker/cli/pub_sub/pub_sub.h"

namespace godwit::cli {

// The parser takes one word for -D, so the words of Mosquitto's form are joined with this byte.
inline constexpr char kPropertyWordSeparator = '\x1F';

// `words` are the arguments after -D. Returns how many of them belong to Mosquitto's form, or 0.
[[nodiscard]] std::size_t property_word_count(std::span<const char* const> words);

// Each text is the value of one -D. The error is a sentence.
[[nodiscard]] Result<void> apply_properties(const std::vector<std::string>& texts,
                                            PubCommand& command);
[[nodiscard]] Result<void> apply_properties(const std::vector<std::string>& texts,
                                            SubCommand& command);

}  // namespace godwit::cli
