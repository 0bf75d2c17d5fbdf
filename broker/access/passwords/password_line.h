// Splits one line of a password file into its parts. The code is pure.
#pragma once

#include <optional>
#include <string_view>

namespace godwit::access {

// All parts are views into the line.
struct PasswordLine {
  // The name is kept as written, because earlier versions treat spaces around it as part of it.
  std::string_view name;
  std::string_view hash;
  bool is_well_formed = false;  // The line has a colon, and at most a comment follows the hash.

  // Returns nothing for a comment and for a line of blanks. `#name:hash` with a hash that Godwit
  // writes is not a comment, because `godwit passwd` takes such names.
  [[nodiscard]] static std::optional<PasswordLine> parse(std::string_view line);
};

// Says whether `godwit passwd` writes hashes of this form, and whether the cost is within bounds.
[[nodiscard]] bool is_own_hash(std::string_view hash);
// Says the same for every form that a login can be verified against.
[[nodiscard]] bool is_known_hash(std::string_view hash);

}  // namespace godwit::access
