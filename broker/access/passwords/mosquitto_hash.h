// Reads the password hashes that mosquitto_passwd writes. Salt and digest are base64 with padding.
//
//   $6$<salt>$<digest>                SHA-512 of the password followed by the salt
//   $7$<iterations>$<salt>$<digest>   PBKDF2 with HMAC-SHA-512
//
// Godwit verifies them (broker/access/crypto) and never writes them. The code is pure, and any
// thread may use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.h"

namespace godwit::access {

// A login takes about a second at this count. Mosquitto's default is 101.
inline constexpr std::uint32_t kMosquittoIterationsMax = 1'000'000;
inline constexpr std::size_t kMosquittoDigestBytes = 64;

struct MosquittoHash {
  std::uint32_t iterations = 0;  // 0 stands for the form $6$.
  Bytes salt;
  Bytes digest;

  // Returns nothing if the text is not of this form or out of bounds.
  [[nodiscard]] static std::optional<MosquittoHash> parse(std::string_view text);
  [[nodiscard]] static bool is_form(std::string_view text);
};

}  // namespace godwit::access
