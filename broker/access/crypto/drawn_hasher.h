// Draws secrets, and hashes them (broker/access/passwords/drawn_secret.h). Thread: any.
#pragma once

#include "base/encoding/hex.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/access/crypto/sha256.h"
#include "broker/access/passwords/drawn_secret.h"
#include "broker/access/passwords/password_file.h"

namespace godwit::crypto {

[[nodiscard]] inline access::DrawnSecret draw_secret() {
  access::Digest256 bits{};
  fill_random(bits);
  const std::string password = to_hex(bits);
  return {password, access::drawn_hash_of(password, OpensslSha256())};
}

// This hasher is only for the passwords of `draw_secret`.
class DrawnHasher final : public access::PasswordHasher {
 public:
  [[nodiscard]] Result<std::string> hash(std::string_view password) const override {
    return access::drawn_hash_of(password, OpensslSha256());
  }
  [[nodiscard]] bool verify(std::string_view encoded_hash,
                            std::string_view password) const override {
    return access::fits_drawn_hash(encoded_hash, password, OpensslSha256());
  }
};

}  // namespace godwit::crypto
