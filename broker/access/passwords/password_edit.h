// These functions change single lines in the text of a password file. Comments and all other lines
// stay as they are. PasswordFile::parse must accept the text. The functions are pure, and any
// thread may call them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace godwit::access {

// Replaces the user's hash, or adds a line. A file without comments stays sorted by name; in a file
// with comments the new line comes last, so that it separates no comment from its user.
[[nodiscard]] std::string with_user(std::string_view text, std::string_view user_name,
                                    std::string_view hash);

// Removes every line by which this user could log in.
[[nodiscard]] std::string without_user(std::string_view text, std::string_view user_name);

// Maps old hashes to new ones. A line whose hash has changed meanwhile is not touched.
using NewHashes = std::map<std::string, std::string, std::less<>>;
[[nodiscard]] std::string with_new_hashes(std::string_view text, const NewHashes& hashes);

}  // namespace godwit::access
