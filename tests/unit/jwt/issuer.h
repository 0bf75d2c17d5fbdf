// An Issuer signs tokens with an Ed25519 key that follows from its one-letter `kid`. The other
// algorithms are tried with another library, in tests/identity/test_jwt.py.
#pragma once

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/encoding/base64.h"
#include "broker/login/definition.h"
#include "broker/login/kinds/jwt/owned.h"

namespace godwit::jwt {

inline constexpr std::uint64_t kNowMilliseconds = 1'000'000;
inline constexpr std::string_view kGoodClaims = R"({"iss":"i","aud":"g","sub":"u","exp":2000})";

inline login::Definition fleet() {
  return {.name = "fleet",
          .jwks_url = "https://id.example/jwks",
          .issuer = "i",
          .audience = "g",
          .roles_claim = "realm.roles",
          .attribute_claims = {"site", "line=https://a.example/l"}};
}

inline std::string to_base64url(ByteView bytes) {
  std::string text = to_base64(bytes);
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

class Issuer {
 public:
  explicit Issuer(char id) : id_(1, id) {
    const std::array<unsigned char, 32> seed{static_cast<unsigned char>(id)};
    key_.reset(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, seed.data(), seed.size()));
  }

  // Each member in `more` is followed by a comma.
  [[nodiscard]] std::string jwk(const std::string& more = {}) const {
    std::array<unsigned char, 32> x{};
    std::size_t size = x.size();
    EVP_PKEY_get_raw_public_key(key_.get(), x.data(), &size);
    return "{" + more + R"("kty":"OKP","crv":"Ed25519","kid":")" + id_ + R"(","x":")" +
           to_base64url(std::as_bytes(std::span(x))) + "\"}";
  }

  [[nodiscard]] std::string token(std::string_view claims = kGoodClaims) const {
    return sign(R"({"alg":"EdDSA","kid":")" + id_ + "\"}", claims);
  }

  [[nodiscard]] std::string sign(std::string_view header, std::string_view claims) const {
    const std::string text = to_base64url(as_bytes(header)) + "." + to_base64url(as_bytes(claims));
    const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
    std::array<unsigned char, 64> signature{};
    std::size_t size = signature.size();
    EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key_.get());
    EVP_DigestSign(context.get(), signature.data(), &size,
                   reinterpret_cast<const unsigned char*>(text.data()), text.size());
    return text + "." + to_base64url(std::as_bytes(std::span(signature)));
  }

 private:
  std::string id_;
  Owned<EVP_PKEY, EVP_PKEY_free> key_;
};

// Returns a JWKS with one issuer's key for each letter.
inline std::string published(std::string_view ids) {
  std::string keys;
  for (const char id : ids) {
    keys.append(keys.empty() ? "" : ",").append(Issuer(id).jwk());
  }
  return R"({"keys":[)" + keys + "]}";
}

}  // namespace godwit::jwt
