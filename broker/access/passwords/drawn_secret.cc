#include "broker/access/passwords/drawn_secret.h"

#include "base/encoding/base64.h"

namespace godwit::access {

bool is_drawn_secret(std::string_view password) {
  return password.size() == 2 * sizeof(Digest256) &&
         password.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

bool is_drawn_hash(std::string_view hash) {
  return hash.starts_with(kDrawnPrefix) &&
         from_base64(hash.substr(kDrawnPrefix.size())).value_or(Bytes()).size() ==
             sizeof(Digest256);
}

std::string drawn_hash_of(std::string_view secret, const Sha256& sha256) {
  return std::string(kDrawnPrefix) + to_base64(sha256.hash(as_bytes(secret)));
}

bool fits_drawn_hash(std::string_view hash, std::string_view password, const Sha256& sha256) {
  // A chosen password never fits, because guesses at it would not be slowed down.
  if (!is_drawn_secret(password)) {
    return false;
  }
  const std::string given = drawn_hash_of(password, sha256);
  std::string wanted(given.size(), '\0');
  hash.copy(wanted.data(), wanted.size());
  return equal_in_constant_time(sha256.hash(as_bytes(given)), sha256.hash(as_bytes(wanted)));
}

std::string bearer_token_of(std::string_view user_name, std::string_view secret) {
  return to_base64(as_bytes(std::string(user_name).append(":").append(secret)));
}

}  // namespace godwit::access
