// A drawn secret is a password of 256 random bits that Godwit has made. Nobody can guess it, so its
// hash needs neither a salt nor a cost:
//
//   $drawn$<SHA-256 of the secret's 64 hexadecimal digits>      (base64)
//
// The code is pure, and any thread may use it.
#pragma once

#include <string>
#include <string_view>

#include "broker/access/sha256.h"

namespace godwit::access {

inline constexpr std::string_view kDrawnPrefix = "$drawn$";

struct DrawnSecret {
  std::string password;
  std::string hash;
};

[[nodiscard]] bool is_drawn_secret(std::string_view password);
[[nodiscard]] bool is_drawn_hash(std::string_view hash);
[[nodiscard]] std::string drawn_hash_of(std::string_view secret, const Sha256& sha256);
// Takes the same time whatever `hash` is, which may also be empty or of another form.
[[nodiscard]] bool fits_drawn_hash(std::string_view hash, std::string_view password,
                                   const Sha256& sha256);
// Returns what an HTTP client sends behind `Bearer`.
[[nodiscard]] std::string bearer_token_of(std::string_view user_name, std::string_view secret);

}  // namespace godwit::access
