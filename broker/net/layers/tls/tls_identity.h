// Tells who a client is, or why it was refused. This header is private to the room's .cc files.
#pragma once

#include <openssl/ssl.h>

#include <string>
#include <vector>

#include "broker/net/layers/tls/tls_settings.h"

namespace godwit::net {

// Returns the name of that kind in a verified certificate: the first alternative name of the kind,
// or the only common name. The result is empty if there is no such name, if there are several
// common names, or if MQTT could not carry the name (UTF-8 without U+0000, at most
// kCertificateNameBytesMax).
[[nodiscard]] std::string certificate_name(const X509* certificate, CertificateIdentity kind);

// Returns the name that a finished handshake has proven by a key or a certificate. It may be empty.
[[nodiscard]] std::string proven_name(const SSL* connection, CertificateIdentity kind);
// Returns the verified chain of a client, as access/bans.h describes it. It may be empty.
[[nodiscard]] std::string proven_chain(const SSL* connection);
// OpenSSL calls this for each new ticket. By itself it keeps only the client's own certificate.
int keep_chain_in_ticket(SSL* connection, void* unused);
// Appends the ids of the certificates that the list revokes.
void add_revoked_ids(X509_CRL* list, std::vector<std::string>& ids);
// A client with a certificate gets the identity in it or is refused; it never gets another one.
[[nodiscard]] bool lacks_name(const SSL* connection, CertificateIdentity kind);
// Returns the reason why a call has failed, as a literal, and clears OpenSSL's error queue.
[[nodiscard]] const char* take_failure(const SSL* connection);

inline constexpr const char* kLacksName =
    "the certificate does not have the name that tells its user";
inline constexpr std::size_t kCertificateNameBytesMax = 1'024;

}  // namespace godwit::net
