// A Key verifies signatures (RFC 7518, RFC 8037). Its type decides which algorithms it serves, so a
// token cannot have a public key used as a secret. A weak key cannot be made.
//
// The code is pure. Any thread may verify with a key.
#pragma once

#include <openssl/types.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::jwt {

inline constexpr int kRsaBitsMin = 2'048;
inline constexpr int kRsaBitsMax = 8'192;
inline constexpr std::size_t kSecretBytesMin = 32;

enum class KeyType : std::uint8_t { kSecret, kRsa, kP256, kP384, kP521, kEd25519, kEd448 };
struct Algorithm;

[[nodiscard]] bool is_algorithm(std::string_view name);

class Key {
 public:
  // Takes ownership of `key`, which is null if OpenSSL could not read it. An `algorithm` that is
  // not empty restricts the key. An error is a sentence without its subject.
  [[nodiscard]] static Result<Key> of_public(EVP_PKEY* key, std::string_view id = {},
                                             std::string_view algorithm = {});
  [[nodiscard]] static Result<Key> of_secret(ByteView secret);

  // Returns the `kid`, which may be empty.
  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] bool serves(std::string_view algorithm) const { return find(algorithm) != nullptr; }
  // Returns false too if the key does not serve the algorithm.
  [[nodiscard]] bool verifies(std::string_view algorithm, std::string_view text,
                              ByteView signature) const;

 private:
  Key(std::shared_ptr<EVP_PKEY> key, KeyType type) : key_(std::move(key)), type_(type) {}
  [[nodiscard]] const Algorithm* find(std::string_view algorithm) const;

  std::shared_ptr<EVP_PKEY> key_;
  KeyType type_;
  std::size_t secret_bytes_ = 0;
  std::string id_;
  std::string only_algorithm_;
};

}  // namespace godwit::jwt
