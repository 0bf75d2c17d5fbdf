#include "broker/access/crypto/imported_password.h"

#include <crypt.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <array>
#include <cstring>
#include <memory>
#include <string>

#include "base/check.h"

namespace godwit::crypto {
namespace {

bool is_digest_of(ByteView expected, const EVP_MD* algorithm, ByteView first, ByteView second) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> state(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  CHECK(state != nullptr && EVP_DigestInit_ex(state.get(), algorithm, nullptr) == 1);
  CHECK(EVP_DigestUpdate(state.get(), first.data(), first.size()) == 1);
  CHECK(EVP_DigestUpdate(state.get(), second.data(), second.size()) == 1);
  CHECK(EVP_DigestFinal_ex(state.get(), digest.data(), &size) == 1 && size == expected.size());
  return CRYPTO_memcmp(digest.data(), expected.data(), size) == 0;
}

template <class Hash>
bool fits_pbkdf2(const Hash& hash, const EVP_MD* algorithm, std::string_view password) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  CHECK(!hash.digest.empty() && hash.digest.size() <= digest.size());
  CHECK(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                          reinterpret_cast<const unsigned char*>(hash.salt.data()),
                          static_cast<int>(hash.salt.size()), static_cast<int>(hash.iterations),
                          algorithm, static_cast<int>(hash.digest.size()), digest.data()) == 1);
  return CRYPTO_memcmp(digest.data(), hash.digest.data(), hash.digest.size()) == 0;
}

}  // namespace

bool fits_mosquitto_hash(const access::MosquittoHash& hash, std::string_view password) {
  return hash.iterations == 0
             ? is_digest_of(hash.digest, EVP_sha512(), as_bytes(password), hash.salt)
             : fits_pbkdf2(hash, EVP_sha512(), password);
}

bool fits_imported_hash(const access::ImportedHash& hash, std::string_view password) {
  using Form = access::ImportedHash::Form;
  switch (hash.form) {
    case Form::kSha256Prefix:
      return is_digest_of(hash.digest, EVP_sha256(), hash.salt, as_bytes(password));
    case Form::kSha256Suffix:
      return is_digest_of(hash.digest, EVP_sha256(), as_bytes(password), hash.salt);
    case Form::kPbkdf2Sha256:
      return fits_pbkdf2(hash, EVP_sha256(), password);
    case Form::kPbkdf2Sha512:
      return fits_pbkdf2(hash, EVP_sha512(), password);
  }
  return false;
}

bool fits_bcrypt(std::string_view hash, std::string_view password) {
  constexpr std::size_t kCountedBytes = 72;
  // Some libraries leave spare bits set in the salt, and libcrypt returns them cleared.
  constexpr std::size_t kDigestAt = 29;
  const auto state = std::make_unique<crypt_data>();
  password.copy(state->input, kCountedBytes);
  const char* made =
      crypt_rn(state->input, std::string(hash).c_str(), state.get(), sizeof(crypt_data));
  const bool fits =
      made != nullptr && std::strlen(made) == hash.size() &&
      CRYPTO_memcmp(made + kDigestAt, hash.data() + kDigestAt, hash.size() - kDigestAt) == 0;
  OPENSSL_cleanse(state.get(), sizeof(crypt_data));
  // libcrypt stops at a zero byte, and would ignore the rest.
  return fits && !password.contains('\0');
}

}  // namespace godwit::crypto
