#include "broker/net/layers/tls/tls_psk.h"

#include <openssl/rand.h>

#include <array>
#include <cstring>

#include "base/check.h"

namespace godwit::net {
namespace {

const TlsContext& owner_of_keys(const SSL* connection) {
  return *static_cast<const TlsContext*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(connection)));
}

// An unknown identity gets a random key, and so fails as a wrong key does (RFC 4279, section 2).
Bytes key_or_decoy(ByteView known) {
  Bytes key(16);
  CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(key.data()), static_cast<int>(key.size())) ==
        1);
  if (!known.empty()) {
    key.assign(known.begin(), known.end());
  }
  return key;
}

unsigned find_key_of_12(SSL* connection, const char* identity, unsigned char* to, unsigned room) {
  // OpenSSL also asks here for an identity that find_key_of_13 has passed over.
  if (SSL_version(connection) == TLS1_3_VERSION || identity == nullptr) {
    return 0;
  }
  const Bytes key = key_or_decoy(owner_of_keys(connection).key_of(identity));
  if (key.size() > room) {
    return 0;
  }
  std::memcpy(to, key.data(), key.size());
  return static_cast<unsigned>(key.size());
}

int find_key_of_13(SSL* connection, const unsigned char* identity, std::size_t size,
                   SSL_SESSION** found) {
  *found = nullptr;
  const ByteView known =
      owner_of_keys(connection).key_of({reinterpret_cast<const char*>(identity), size});
  // The identity may be an old ticket, whose client expects a handshake with the certificate.
  if (known.empty() && SSL_CTX_get0_certificate(SSL_get_SSL_CTX(connection)) != nullptr) {
    return 1;
  }
  const Bytes key = key_or_decoy(known);
  // Only the hash of this cipher matters, and SHA-256 is the default (RFC 8446, section 4.2.11).
  constexpr std::array<unsigned char, 2> kAes128GcmSha256{0x13, 0x01};
  // The identity is kept with its key, because a client may offer several and prove only one.
  SSL_SESSION* session = SSL_SESSION_new();
  if (session == nullptr ||
      SSL_SESSION_set1_master_key(session, reinterpret_cast<const unsigned char*>(key.data()),
                                  key.size()) != 1 ||
      SSL_SESSION_set_cipher(session, SSL_CIPHER_find(connection, kAes128GcmSha256.data())) != 1 ||
      SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) != 1 ||
      SSL_SESSION_set1_ticket_appdata(session, identity, size) != 1) {
    SSL_SESSION_free(session);
    return 0;
  }
  *found = session;
  return 1;
}

}  // namespace

void accept_pre_shared_keys(SSL_CTX* context, TlsContext& owner) {
  CHECK(SSL_CTX_set_ex_data(context, 0, &owner) == 1);
  SSL_CTX_set_psk_server_callback(context, &find_key_of_12);
  SSL_CTX_set_psk_find_session_callback(context, &find_key_of_13);
}

std::string_view psk_identity(const SSL* connection) {
  if (SSL_version(connection) != TLS1_3_VERSION) {
    const char* identity = SSL_get_psk_identity(connection);
    return identity == nullptr ? "" : identity;
  }
  void* identity = nullptr;
  std::size_t size = 0;
  if (SSL_session_reused(connection) == 1) {
    SSL_SESSION_get0_ticket_appdata(SSL_get_session(connection), &identity, &size);
  }
  return {static_cast<const char*>(identity), size};
}

}  // namespace godwit::net
