// Tokens holds the tokens of the administration. `godwit token` writes their file, which has one
// line for each: `name:role:sha256`. A token is 256 random bits, so a fast hash protects it.
//
// The class is a pure value.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/access/sha256.h"

namespace godwit::admin {

// Each of the first three roles may do what the earlier ones may. kBackup may only make backups.
enum class Role : std::uint8_t { kLook, kSteer, kAll, kBackup };
inline constexpr std::array<std::string_view, 4> kRoleNames{"look", "steer", "all", "backup"};
// These names are read too. Files and answers have the first ones, which every version knows.
inline constexpr std::array<std::string_view, 4> kUsualRoleNames{"viewer", "operator", "admin",
                                                                 "backup"};

// Returns whether `role` may do all that `other` may.
[[nodiscard]] constexpr bool includes(Role role, Role other) {
  return role == other || role == Role::kAll || (role == Role::kSteer && other == Role::kLook);
}

[[nodiscard]] constexpr std::string_view name_of(Role role) {
  return kRoleNames.at(static_cast<std::size_t>(role));
}
[[nodiscard]] std::optional<Role> role_named(std::string_view name);

struct Operator {
  std::string name;
  Role role = Role::kLook;
  std::string authenticator = {};  // It is empty unless a person has signed on.
};

class Tokens {
 public:
  // Adds the lines of a file, and returns all its errors, each with file and line. With `only`,
  // another role is an error.
  [[nodiscard]] std::vector<Error> add(std::string_view text, std::string_view file_name,
                                       std::optional<Role> only = {});
  // A name has 1 to 64 letters, digits and the characters "._@-".
  [[nodiscard]] static bool is_name(std::string_view name);
  // Returns the line for a token, with its line end.
  [[nodiscard]] static std::string line_of(const Operator& who, const access::Digest256& hash);
  // Returns the text of a file without the line of this name. Comments stay.
  [[nodiscard]] static std::string without(std::string_view text, std::string_view name);

  // Returns null for an unknown token. The time of the search tells only about the hash.
  [[nodiscard]] const Operator* find(const access::Digest256& hash) const;
  [[nodiscard]] bool empty() const { return by_hash_.empty(); }
  [[nodiscard]] std::size_t count(Role role) const;
  // Returns the sorted names of the tokens that `next` lacks, or gives a lesser role.
  [[nodiscard]] std::vector<std::string> revoked_by(const Tokens& next) const;

 private:
  std::map<std::string, Operator> by_hash_;
};

}  // namespace godwit::admin
