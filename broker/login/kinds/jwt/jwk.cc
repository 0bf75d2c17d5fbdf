#include "broker/login/kinds/jwt/jwk.h"

#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/params.h>

#include <algorithm>
#include <array>
#include <bit>
#include <string>

#include "broker/login/kinds/jwt/owned.h"
#include "broker/login/kinds/jwt/token.h"

namespace godwit::jwt {
namespace {

// Returns no bytes if the member is missing or malformed.
Bytes bytes_member(const nlohmann::json& jwk, std::string_view name) {
  return from_base64url(text_member(jwk, name)).value_or(Bytes());
}

// This function and the next ones return null for an invalid key.
EVP_PKEY* import_key(const char* type, OSSL_PARAM first, OSSL_PARAM second) {
  std::array parameters{first, second, OSSL_PARAM_construct_end()};
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (!context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.data()) != 1) {
    EVP_PKEY_free(key);
    return nullptr;
  }
  return key;
}

EVP_PKEY* import_rsa(const nlohmann::json& jwk) {
  Bytes modulus = bytes_member(jwk, "n");
  Bytes exponent = bytes_member(jwk, "e");
  if (modulus.empty() || exponent.empty()) {
    return nullptr;
  }
  // OpenSSL reads these numbers in the byte order of the machine.
  const auto number = [](const char* name, Bytes& bytes) {
    if constexpr (std::endian::native == std::endian::little) {
      std::ranges::reverse(bytes);
    }
    return OSSL_PARAM_construct_BN(name, reinterpret_cast<unsigned char*>(bytes.data()),
                                   bytes.size());
  };
  return import_key("RSA", number(OSSL_PKEY_PARAM_RSA_N, modulus),
                    number(OSSL_PKEY_PARAM_RSA_E, exponent));
}

EVP_PKEY* import_point(const nlohmann::json& jwk, std::string curve, std::size_t coordinate_bytes) {
  std::string point = "\x04";  // This byte marks the uncompressed form.
  for (const char* name : {"x", "y"}) {
    const Bytes coordinate = bytes_member(jwk, name);
    if (coordinate.empty() || coordinate.size() > coordinate_bytes) {
      return nullptr;
    }
    // A provider that drops leading zeros would otherwise fail at one rotation in 128.
    point.append(coordinate_bytes - coordinate.size(), '\0').append(as_text(coordinate));
  }
  return import_key(
      "EC", OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, curve.data(), 0),
      OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size()));
}

EVP_PKEY* import_edwards(const nlohmann::json& jwk, int type) {
  const Bytes x = bytes_member(jwk, "x");
  const auto* data = reinterpret_cast<const unsigned char*>(x.data());
  return x.empty() ? nullptr : EVP_PKEY_new_raw_public_key(type, nullptr, data, x.size());
}

EVP_PKEY* import_jwk(const nlohmann::json& jwk) {
  constexpr std::array<std::pair<std::string_view, std::size_t>, 3> kCoordinateBytes{
      {{"P-256", 32}, {"P-384", 48}, {"P-521", 66}}};
  const std::string_view type = text_member(jwk, "kty");
  const std::string_view curve = text_member(jwk, "crv");
  for (const auto& [name, bytes] : kCoordinateBytes) {
    if (type == "EC" && curve == name) {
      return import_point(jwk, std::string(name), bytes);
    }
  }
  if (type == "OKP" && (curve == "Ed25519" || curve == "Ed448")) {
    return import_edwards(jwk, curve == "Ed448" ? EVP_PKEY_ED448 : EVP_PKEY_ED25519);
  }
  return type == "RSA" ? import_rsa(jwk) : nullptr;
}

}  // namespace

bool is_for_signatures(const nlohmann::json& jwk) {
  const nlohmann::json& operations = member(jwk, "key_ops");
  return (member(jwk, "use").is_null() || text_member(jwk, "use") == "sig") &&
         (operations.is_null() || is_or_contains(operations, "verify"));
}

Result<Key> read_jwk(const nlohmann::json& jwk) {
  if (text_member(jwk, "kty") == "oct") {
    return fail(Error{"is a secret, which only secret_file may hold"});
  }
  if (!member(jwk, "d").is_null()) {
    return fail(Error{"is a private key, and only its public part belongs here"});
  }
  for (const char* name : {"kid", "alg"}) {
    if (const nlohmann::json& value = member(jwk, name); !value.is_null() && !value.is_string()) {
      return fail(Error{"has a kid or an alg that is no text"});
    }
  }
  return Key::of_public(import_jwk(jwk), text_member(jwk, "kid"), text_member(jwk, "alg"));
}

}  // namespace godwit::jwt
