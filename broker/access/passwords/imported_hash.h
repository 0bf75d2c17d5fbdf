// Reads the password hashes that fleets bring from other systems.
//
//   $2b$<cost>$<salt and digest>                  bcrypt; also with $2a$ and $2y$
//   $sha256$prefix$<salt>$<digest>                SHA-256 of the salt followed by the password
//   $sha256$suffix$<salt>$<digest>                SHA-256 of the password followed by the salt
//   $pbkdf2-sha256$<iterations>$<salt>$<digest>   also with $pbkdf2-sha512$
//   pbkdf2_sha256$<iterations>$<text>$<digest>    Django's form, whose salt is a plain text
//
// A salt is base64 with padding, and may be empty. A digest is hexadecimal, or base64 with padding.
// broker/access/crypto verifies them. The code is pure, and any thread may use it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"

namespace godwit::access {

// A login takes one or two seconds at each of these costs.
inline constexpr int kBcryptCostMax = 14;
inline constexpr std::uint32_t kPbkdf2IterationsMax = 5'000'000;

// Says whether the text is a whole hash of bcrypt with a cost within bounds.
[[nodiscard]] bool is_bcrypt(std::string_view text);
// If the text begins like one of these forms, returns what that form demands.
[[nodiscard]] std::optional<std::string> demands_of_imported_form(std::string_view text);

// Says whether the text is a hash that version 0.3.0 cannot read.
[[nodiscard]] bool is_extended_hash(std::string_view text);

struct ImportedHash {
  enum class Form : std::uint8_t { kSha256Prefix, kSha256Suffix, kPbkdf2Sha256, kPbkdf2Sha512 };

  Form form = Form::kSha256Suffix;
  std::uint32_t iterations = 0;  // Only PBKDF2 uses it.
  Bytes salt = {};
  Bytes digest = {};

  // Both return nothing for a hash that is malformed or out of bounds.
  [[nodiscard]] static std::optional<ImportedHash> parse(std::string_view text);
  [[nodiscard]] static std::optional<ImportedHash> make(Form form, std::uint32_t iterations,
                                                        ByteView salt, std::string_view digest);
  [[nodiscard]] bool is_iterated() const { return form >= Form::kPbkdf2Sha256; }
  [[nodiscard]] std::string text() const;
};

}  // namespace godwit::access
