// A verifier is the data that the server stores of a password for SCRAM-SHA-256 (RFC 5802, RFC
// 7677). It is enough to check a proof, but not to make a proof. Its text has the format of RFC
// 5803, which PostgreSQL writes too:
//
//   SCRAM-SHA-256$<iterations>:<salt>$<stored key>:<server key>      (base64)
//
// The code is pure, and any thread may use it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "broker/access/sha256.h"

namespace godwit::access {

// RFC 7677, section 4, asks for at least this many iterations.
inline constexpr std::uint32_t kScramIterationsMin = 4'096;
// This limits the work that a file can demand: checking a password then takes half a second.
inline constexpr std::uint32_t kScramIterationsMax = 1'000'000;

struct ScramVerifier {
  std::uint32_t iterations = kScramIterationsMin;
  Bytes salt;  // 8 to 64 bytes.
  Digest256 stored_key{};
  Digest256 server_key{};

  [[nodiscard]] static ScramVerifier make(std::string_view password, Bytes salt,
                                          std::uint32_t iterations, const Sha256& sha256);
  // Returns nothing if the text is not of this form or out of bounds.
  [[nodiscard]] static std::optional<ScramVerifier> parse(std::string_view text);
  [[nodiscard]] static bool is_form(std::string_view text);
  [[nodiscard]] std::string text() const;

  // Checks the password of a client that sends the password itself. It is slow on purpose.
  [[nodiscard]] bool fits(std::string_view password, const Sha256& sha256) const;
};

}  // namespace godwit::access
