// Lets a chain end at an issuing CA whose root is not in the CA file. Private to the room.
//
// OpenSSL's X509_V_FLAG_PARTIAL_CHAIN would do too much. It trusts the certificate of a client that
// happens to be in the file, and it stops at an intermediate CA even if the root above it is there
// and has expired.
#pragma once

#include <vector>

#include "broker/net/layers/tls/openssl_pointers.h"

namespace godwit::net {

// Marks each CA whose issuer is not among the certificates as a trust anchor, either for client
// certificates or for server certificates.
void mark_issuing_cas(const std::vector<OpensslPointer<X509>>& certificates, bool for_clients);

// This is the callback for SSL_CTX_set_verify. It refuses such an anchor if it is out of date,
// revoked or not for this purpose, which OpenSSL does not check. It changes nothing for chains that
// end at a root.
int verify_with_issuing_cas(int is_good, X509_STORE_CTX* verification);

}  // namespace godwit::net
