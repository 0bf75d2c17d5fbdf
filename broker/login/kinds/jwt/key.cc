#include "broker/login/kinds/jwt/key.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <array>

#include "base/check.h"
#include "broker/login/kinds/jwt/owned.h"

namespace godwit::jwt {

struct Algorithm {
  std::string_view name;
  KeyType key_type;
  const char* digest = nullptr;
  std::size_t secret_bytes_min = 0;  // RFC 7518, 3.2: a secret is at least as long as the hash.
};

namespace {

constexpr auto kAlgorithms = std::to_array<Algorithm>({
    {"HS256", KeyType::kSecret, "SHA256", 32},
    {"HS384", KeyType::kSecret, "SHA384", 48},
    {"HS512", KeyType::kSecret, "SHA512", 64},
    {"RS256", KeyType::kRsa, "SHA256"},
    {"RS384", KeyType::kRsa, "SHA384"},
    {"RS512", KeyType::kRsa, "SHA512"},
    {"PS256", KeyType::kRsa, "SHA256"},
    {"PS384", KeyType::kRsa, "SHA384"},
    {"PS512", KeyType::kRsa, "SHA512"},
    {"ES256", KeyType::kP256, "SHA256"},
    {"ES384", KeyType::kP384, "SHA384"},
    {"ES512", KeyType::kP521, "SHA512"},
    {"EdDSA", KeyType::kEd25519},
    {"EdDSA", KeyType::kEd448},
    {"Ed25519", KeyType::kEd25519},
    {"Ed448", KeyType::kEd448},
});

const unsigned char* octets(ByteView bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

Result<KeyType> check_rsa(EVP_PKEY* key) {
  if (const int bits = EVP_PKEY_get_bits(key); bits < kRsaBitsMin || bits > kRsaBitsMax) {
    return fail(Error{"has " + std::to_string(bits) + " bits, and RSA needs " +
                      std::to_string(kRsaBitsMin) + " to " + std::to_string(kRsaBitsMax)});
  }
  // With the exponent 1 anybody could sign, and a huge one would make each login slow.
  std::size_t exponent = 0;
  if (EVP_PKEY_get_size_t_param(key, OSSL_PKEY_PARAM_RSA_E, &exponent) != 1 || exponent == 1 ||
      exponent % 2 == 0) {
    return fail(Error{"has an RSA exponent that is 1, even, or longer than 64 bits"});
  }
  return KeyType::kRsa;
}

Result<KeyType> check_curve(EVP_PKEY* key) {
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(EVP_PKEY_CTX_new(key, nullptr));
  std::array<char, 64> name{};
  if (!context || EVP_PKEY_public_check_quick(context.get()) != 1 ||
      EVP_PKEY_get_group_name(key, name.data(), name.size(), nullptr) != 1) {
    return fail(Error{"is no point of a named curve"});
  }
  switch (OBJ_sn2nid(name.data())) {
    case NID_X9_62_prime256v1:
      return KeyType::kP256;
    case NID_secp384r1:
      return KeyType::kP384;
    case NID_secp521r1:
      return KeyType::kP521;
    default:
      return fail(Error{"has a curve other than P-256, P-384 and P-521"});
  }
}

Result<KeyType> check_public(EVP_PKEY* key) {
  switch (key == nullptr ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key)) {
    case EVP_PKEY_RSA:
      return check_rsa(key);
    case EVP_PKEY_EC:
      return check_curve(key);
    case EVP_PKEY_ED25519:
      return KeyType::kEd25519;
    case EVP_PKEY_ED448:
      return KeyType::kEd448;
    default:
      return fail(Error{"is no valid public key for RSA, ECDSA or EdDSA"});
  }
}

// A token has the two numbers of ECDSA side by side, and OpenSSL reads them as DER.
Bytes ecdsa_as_der(ByteView signature) {
  const int half = static_cast<int>(signature.size() / 2);
  const Owned<ECDSA_SIG, ECDSA_SIG_free> numbers(ECDSA_SIG_new());
  const bool is_set =
      numbers && ECDSA_SIG_set0(numbers.get(), BN_bin2bn(octets(signature), half, nullptr),
                                BN_bin2bn(octets(signature) + half, half, nullptr)) == 1;
  CHECK(is_set);
  Bytes der(static_cast<std::size_t>(i2d_ECDSA_SIG(numbers.get(), nullptr)));
  auto* end = reinterpret_cast<unsigned char*>(der.data());
  i2d_ECDSA_SIG(numbers.get(), &end);
  return der;
}

bool verify_mac(EVP_PKEY* key, const Algorithm& algorithm, ByteView text, ByteView signature) {
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  std::array<unsigned char, EVP_MAX_MD_SIZE> mac{};
  std::size_t size = mac.size();
  return context &&
         EVP_DigestSignInit_ex(context.get(), nullptr, algorithm.digest, nullptr, nullptr, key,
                               nullptr) == 1 &&
         EVP_DigestSign(context.get(), mac.data(), &size, octets(text), text.size()) == 1 &&
         size == signature.size() && CRYPTO_memcmp(mac.data(), signature.data(), size) == 0;
}

bool verify_signature(EVP_PKEY* key, const Algorithm& algorithm, ByteView text,
                      ByteView signature) {
  const bool is_ecdsa = algorithm.name.starts_with("ES");
  const int size = is_ecdsa ? (EVP_PKEY_get_bits(key) + 7) / 8 * 2 : EVP_PKEY_get_size(key);
  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* options = nullptr;
  if (signature.size() != static_cast<std::size_t>(size) || !context ||
      EVP_DigestVerifyInit_ex(context.get(), &options, algorithm.digest, nullptr, nullptr, key,
                              nullptr) != 1) {
    return false;
  }
  if (algorithm.name.starts_with("PS") &&
      (EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) != 1 ||
       EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) != 1)) {
    return false;
  }
  const Bytes der = is_ecdsa ? ecdsa_as_der(signature) : Bytes();
  const ByteView given = is_ecdsa ? ByteView(der) : signature;
  return EVP_DigestVerify(context.get(), octets(given), given.size(), octets(text), text.size()) ==
         1;
}

}  // namespace

bool is_algorithm(std::string_view name) {
  return std::ranges::find(kAlgorithms, name, &Algorithm::name) != kAlgorithms.end();
}

Result<Key> Key::of_public(EVP_PKEY* key, std::string_view id, std::string_view algorithm) {
  std::shared_ptr<EVP_PKEY> owned(key, EVP_PKEY_free);
  const Result<KeyType> type = check_public(key);
  ERR_clear_error();
  if (!type) {
    return fail(type.error());
  }
  Key made(std::move(owned), *type);
  made.id_ = id;
  made.only_algorithm_ = algorithm;
  if (!algorithm.empty() && !made.serves(algorithm)) {
    return fail(Error{"has an alg that is no signature algorithm of its type"});
  }
  return made;
}

Result<Key> Key::of_secret(ByteView secret) {
  if (secret.size() < kSecretBytesMin) {
    return fail(Error{"has fewer than " + std::to_string(kSecretBytesMin) +
                      " bytes, so it could be guessed from one token"});
  }
  EVP_PKEY* key =
      EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nullptr, octets(secret), secret.size());
  if (key == nullptr) {
    ERR_clear_error();
    return fail(Error{"is not accepted by OpenSSL"});
  }
  Key made({key, EVP_PKEY_free}, KeyType::kSecret);
  made.secret_bytes_ = secret.size();
  return made;
}

const Algorithm* Key::find(std::string_view algorithm) const {
  if (!only_algorithm_.empty() && only_algorithm_ != algorithm) {
    return nullptr;
  }
  const auto* found = std::ranges::find_if(kAlgorithms, [&](const Algorithm& each) {
    return each.key_type == type_ && each.name == algorithm &&
           each.secret_bytes_min <= secret_bytes_;
  });
  return found == kAlgorithms.end() ? nullptr : found;
}

bool Key::verifies(std::string_view algorithm, std::string_view text, ByteView signature) const {
  const Algorithm* found = find(algorithm);
  const auto verify = type_ == KeyType::kSecret ? verify_mac : verify_signature;
  if (found != nullptr && verify(key_.get(), *found, as_bytes(text), signature)) {
    return true;
  }
  // A TLS connection on this thread would take a leftover error for its own.
  ERR_clear_error();
  return false;
}

}  // namespace godwit::jwt
