// Reads the keys of one authenticator from the text of a provider or a file. No error quotes the
// text. The code is pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/login/kinds/jwt/key.h"

namespace godwit::jwt {

inline constexpr std::size_t kKeySetBytesMax = 262'144;
inline constexpr std::size_t kKeysMax = 128;
// One token is tried with at most so many keys, which bounds what a forged token costs.
inline constexpr std::size_t kKeysTriedMax = 8;

struct KeySet {
  std::vector<Key> keys = {};
  std::string first_flaw = {};  // If bad keys were left out, this says why the first one was.
};

// Leaves bad keys out, because a provider may publish types that only others use. The result may
// have no key.
[[nodiscard]] Result<KeySet> read_jwks(std::string_view text);

// Reads public keys and certificates as PEM, one of them as DER, or a JWK, or a JWKS. Fails if any
// key is bad, or if there is none.
[[nodiscard]] Result<KeySet> read_key_file(std::string_view text);

// Takes the readings of a secret's file. Fails if one looks like a key file, or the first is too
// short.
[[nodiscard]] Result<KeySet> read_secrets(const std::vector<std::string>& readings);
[[nodiscard]] bool is_der_key(std::string_view bytes);

}  // namespace godwit::jwt
