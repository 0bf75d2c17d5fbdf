// Implements the port of broker/access with Argon2id (RFC 9106) and salts from the kernel.
//
// Thread: any, several at a time; a call takes tens of milliseconds and `memory_kib` of memory,
// which the library wipes. The caller bounds how many run.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/access/passwords/password_file.h"

namespace godwit::crypto {

// The defaults are the second choice of OWASP's "Password Storage Cheat Sheet" for Argon2id.
struct Argon2Cost {
  std::uint32_t memory_kib = 19 * 1024;
  std::uint32_t passes = 2;
  std::uint32_t lanes = 1;  // With more lanes the library would start threads.
};

class Argon2PasswordHasher final : public access::PasswordHasher {
 public:
  explicit Argon2PasswordHasher(const Argon2Cost& cost = {}) : cost_(cost) {}

  // Returns the hash in PHC format: $argon2id$v=19$m=…,t=…,p=…$salt$hash.
  [[nodiscard]] Result<std::string> hash(std::string_view password) const override;
  // Returns the same hash whenever it is called, so the result is not fit for being stored. The
  // salt has at least 8 bytes.
  [[nodiscard]] Result<std::string> hash_with_salt(std::string_view password,
                                                   std::span<const std::byte> salt) const;
  // Uses the cost that is written in the hash. Verifies Mosquitto's hashes too.
  [[nodiscard]] bool verify(std::string_view encoded_hash,
                            std::string_view password) const override;

 private:
  Argon2Cost cost_;
};

}  // namespace godwit::crypto
