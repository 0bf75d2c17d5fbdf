#include "broker/access/crypto/password_hasher.h"

#include <argon2.h>

#include <array>
#include <cstddef>

#include "broker/access/crypto/drawn_hasher.h"
#include "broker/access/crypto/imported_password.h"
#include "broker/access/crypto/kernel_random.h"

namespace godwit::crypto {
namespace {

constexpr std::size_t kPasswordSaltBytes = 16;
constexpr std::size_t kHashBytes = 32;

}  // namespace

Result<std::string> Argon2PasswordHasher::hash(std::string_view password) const {
  std::array<std::byte, kPasswordSaltBytes> salt{};
  fill_random(salt);
  return hash_with_salt(password, salt);
}

Result<std::string> Argon2PasswordHasher::hash_with_salt(std::string_view password,
                                                         std::span<const std::byte> salt) const {
  const auto salt_bytes = static_cast<std::uint32_t>(salt.size());
  // The length includes the terminating zero, which is cut off below.
  std::string encoded(argon2_encodedlen(cost_.passes, cost_.memory_kib, cost_.lanes, salt_bytes,
                                        kHashBytes, Argon2_id),
                      '\0');
  const int code = argon2id_hash_encoded(cost_.passes, cost_.memory_kib, cost_.lanes,
                                         password.data(), password.size(), salt.data(), salt_bytes,
                                         kHashBytes, encoded.data(), encoded.size());
  if (code != ARGON2_OK) {
    return fail(Error{std::string("cannot hash the password: ") + argon2_error_message(code)});
  }
  encoded.resize(encoded.find('\0'));
  return encoded;
}

bool Argon2PasswordHasher::verify(std::string_view encoded_hash, std::string_view password) const {
  if (const auto hash = access::MosquittoHash::parse(encoded_hash)) {
    return fits_mosquitto_hash(*hash, password);
  }
  if (const auto hash = access::ImportedHash::parse(encoded_hash)) {
    return fits_imported_hash(*hash, password);
  }
  if (access::is_bcrypt(encoded_hash)) {
    return fits_bcrypt(encoded_hash, password);
  }
  if (encoded_hash.starts_with(access::kDrawnPrefix)) {
    return DrawnHasher().verify(encoded_hash, password);
  }
  // The library stops at a zero byte, so a zero inside the text would hide the rest.
  if (encoded_hash.contains('\0')) {
    return false;
  }
  const std::string encoded(encoded_hash);
  return argon2id_verify(encoded.c_str(), password.data(), password.size()) == ARGON2_OK;
}

}  // namespace godwit::crypto
