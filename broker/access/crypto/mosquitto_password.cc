#include "broker/access/crypto/mosquitto_password.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <array>
#include <memory>

#include "base/check.h"

namespace godwit::crypto {

bool fits_mosquitto_hash(const access::MosquittoHash& hash, std::string_view password) {
  std::array<unsigned char, access::kMosquittoDigestBytes> digest{};
  CHECK(hash.digest.size() == digest.size());
  if (hash.iterations == 0) {
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> state(EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free);
    CHECK(state != nullptr && EVP_DigestInit_ex(state.get(), EVP_sha512(), nullptr) == 1);
    CHECK(EVP_DigestUpdate(state.get(), password.data(), password.size()) == 1);
    CHECK(EVP_DigestUpdate(state.get(), hash.salt.data(), hash.salt.size()) == 1);
    CHECK(EVP_DigestFinal_ex(state.get(), digest.data(), nullptr) == 1);
  } else {
    CHECK(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                            reinterpret_cast<const unsigned char*>(hash.salt.data()),
                            static_cast<int>(hash.salt.size()), static_cast<int>(hash.iterations),
                            EVP_sha512(), static_cast<int>(digest.size()), digest.data()) == 1);
  }
  return CRYPTO_memcmp(digest.data(), hash.digest.data(), digest.size()) == 0;
}

}  // namespace godwit::crypto
