// Implements the port of broker/access with SCRAM-SHA-256 verifiers and salts from the kernel.
//
// Thread: any. A call takes half a microsecond per iteration.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/access/crypto/sha256.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/scram_verifier.h"

namespace godwit::crypto {

class ScramHasher final : public access::PasswordHasher {
 public:
  // `iterations` is between kScramIterationsMin and kScramIterationsMax.
  explicit ScramHasher(std::uint32_t iterations = access::kScramIterationsMin);

  // Refuses a password that is not printable ASCII. Clients normalize such passwords (SASLprep, RFC
  // 4013) before they use them, so client and server would not agree.
  [[nodiscard]] Result<std::string> hash(std::string_view password) const override;
  [[nodiscard]] bool verify(std::string_view encoded_hash,
                            std::string_view password) const override;

 private:
  OpensslSha256 sha256_;
  std::uint32_t iterations_;
};

}  // namespace godwit::crypto
