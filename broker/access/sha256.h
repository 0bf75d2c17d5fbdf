// This is the port for SHA-256, HMAC and PBKDF2. broker/access/crypto implements it.
//
// Any thread may call it. Each method except pbkdf2() takes about a microsecond.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "base/bytes.h"

namespace godwit::access {

using Digest256 = std::array<std::byte, 32>;

class Sha256 {
 public:
  virtual ~Sha256() = default;
  [[nodiscard]] virtual Digest256 hash(ByteView text) const = 0;                // FIPS 180-4
  [[nodiscard]] virtual Digest256 hmac(ByteView key, ByteView text) const = 0;  // RFC 2104
  // Computes one block of RFC 8018 with HMAC-SHA-256. An iteration takes about half a microsecond.
  [[nodiscard]] virtual Digest256 pbkdf2(ByteView password, ByteView salt,
                                         std::uint32_t iterations) const = 0;
};

// Takes the same time wherever the digests differ.
[[nodiscard]] inline bool equal_in_constant_time(const Digest256& a, const Digest256& b) {
  std::byte difference{};
  for (std::size_t i = 0; i < a.size(); ++i) {
    difference |= a[i] ^ b[i];
  }
  return difference == std::byte{};
}

}  // namespace godwit::access
