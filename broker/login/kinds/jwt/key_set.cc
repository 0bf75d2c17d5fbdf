#include "broker/login/kinds/jwt/key_set.h"

#include <openssl/err.h>
#include <openssl/x509.h>

#include <algorithm>
#include <utility>

#include "base/encoding/base64.h"
#include "broker/login/claims.h"
#include "broker/login/kinds/jwt/jwk.h"
#include "broker/login/kinds/jwt/owned.h"
#include "broker/login/kinds/jwt/token.h"

namespace godwit::jwt {
namespace {

constexpr std::string_view kPemBegin = "-----BEGIN ";

void add_key(KeySet& set, std::size_t number, Result<Key> key) {
  if (key) {
    set.keys.push_back(std::move(*key));
  } else if (set.first_flaw.empty()) {
    set.first_flaw = "key " + std::to_string(number) + " " + key.error().text;
  }
}

Result<KeySet> read_jwk_list(const nlohmann::json& list) {
  if (!list.is_array()) {
    return fail(Error{"the JSON is no JWKS, because it has no list named keys"});
  }
  if (list.size() > kKeysMax) {
    return fail(Error{"the JWKS has more than " + std::to_string(kKeysMax) + " keys"});
  }
  KeySet set;
  for (std::size_t at = 0; at < list.size(); ++at) {
    if (is_for_signatures(list[at])) {
      add_key(set, at + 1, read_jwk(list[at]));
    }
  }
  return set;
}

// Returns null unless the bytes are a public key or a certificate.
EVP_PKEY* import_der(ByteView der) {
  const auto size = static_cast<long>(der.size());
  const auto* const start = reinterpret_cast<const unsigned char*>(der.data());
  const unsigned char* at = start;
  if (der.empty()) {
    return nullptr;
  }
  if (const Owned<X509, X509_free> certificate{d2i_X509(nullptr, &at, size)}) {
    return X509_get_pubkey(certificate.get());
  }
  at = start;
  if (EVP_PKEY* key = d2i_PUBKEY(nullptr, &at, size)) {
    return key;
  }
  at = start;
  return d2i_PublicKey(EVP_PKEY_RSA, nullptr, &at, size);
}

Bytes from_base64_lines(std::string_view lines) {
  std::string letters(lines);
  std::erase_if(letters, [](char c) { return c == '\n' || c == '\r' || c == ' ' || c == '\t'; });
  return from_base64(letters).value_or(Bytes());
}

// The block starts at its label. OpenSSL's own reader would skip a block with a damaged first line.
Result<Key> read_pem_block(std::string_view block) {
  constexpr std::string_view kDashes = "-----";
  const std::string_view label = block.substr(0, block.find(kDashes));
  if (label.ends_with("PRIVATE KEY")) {
    return fail(Error{"is a private key; `openssl pkey -pubout` writes its public part"});
  }
  block.remove_prefix(std::min(block.size(), label.size() + kDashes.size()));
  return Key::of_public(import_der(from_base64_lines(block.substr(0, block.find("-----END ")))));
}

Result<KeySet> read_any_form(std::string_view text) {
  KeySet set;
  if (is_der_key(text)) {
    add_key(set, 1, Key::of_public(import_der(as_bytes(text))));
    return set;
  }
  if (const auto value = login::parse_json(text)) {
    return read_jwk_list(value->contains("kty") ? nlohmann::json::array({*value})
                                                : member(*value, "keys"));
  }
  std::size_t at = text.find(kPemBegin);
  if (at == std::string_view::npos) {
    return fail(Error{"the file is neither PEM nor valid JSON"});
  }
  for (; at != std::string_view::npos && set.first_flaw.empty();
       at = text.find(kPemBegin, at + 1)) {
    add_key(set, set.keys.size() + 1, read_pem_block(text.substr(at + kPemBegin.size())));
  }
  return set;
}

bool looks_like_key_file(std::string_view text) {
  return text.contains(kPemBegin) || text.contains("\"kty\"") || text.starts_with("ssh-rsa ") ||
         is_der_key(text) || is_der_key(as_text(from_base64_lines(text))) ||
         // The last byte of DER may have been taken for a line end.
         is_der_key(std::string(text) + '\n');
}

}  // namespace

Result<KeySet> read_jwks(std::string_view text) {
  if (text.size() > kKeySetBytesMax) {
    return fail(Error{"the JWKS has more than " + std::to_string(kKeySetBytesMax) + " bytes"});
  }
  const auto value = login::parse_json(text);
  if (!value) {
    return fail(value.error());
  }
  return read_jwk_list(member(*value, "keys"));
}

Result<KeySet> read_key_file(std::string_view text) {
  Result<KeySet> set = read_any_form(text);
  if (!set) {
    return set;
  }
  if (!set->first_flaw.empty()) {
    return fail(Error{set->first_flaw});
  }
  if (set->keys.empty()) {
    return fail(Error{"the file has no key for signatures"});
  }
  if (std::cmp_greater(std::ranges::count(set->keys, std::string(), &Key::id), kKeysTriedMax)) {
    return fail(Error{"the file has more than " + std::to_string(kKeysTriedMax) +
                      " keys without a kid; write them as a JWKS, each with its kid"});
  }
  return set;
}

bool is_der_key(std::string_view bytes) {
  const Owned<EVP_PKEY, EVP_PKEY_free> key(import_der(as_bytes(bytes)));
  ERR_clear_error();
  return key != nullptr;
}

Result<KeySet> read_secrets(const std::vector<std::string>& readings) {
  if (std::ranges::any_of(readings, looks_like_key_file)) {
    return fail(
        Error{"the file holds a key and no plain secret; a public key belongs in key_file"});
  }
  KeySet set;
  for (const std::string& secret : readings) {
    if (Result<Key> key = Key::of_secret(as_bytes(secret))) {
      set.keys.push_back(std::move(*key));
    } else if (set.keys.empty()) {
      return fail(Error{"the secret " + key.error().text});
    }
  }
  return set;
}

}  // namespace godwit::jwt
