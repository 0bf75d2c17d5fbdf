// Parses certificates, keys and revocation lists in PEM. Private to the room's .cc files.
//
// Parsing is strict: a text that lacks the expected objects or has a broken one is an error, and
// nothing is skipped silently. An encrypted key without a password is an error too, never a prompt.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "broker/net/layers/tls/openssl_pointers.h"
#include "broker/net/layers/tls/tls_settings.h"

namespace godwit::net {

// These functions return at least one object, or an error.
[[nodiscard]] Result<std::vector<OpensslPointer<X509>>> parse_certificates(const TlsText& text);
// This one also reads the blocks TRUSTED CERTIFICATE, which some systems have in their bundles.
[[nodiscard]] Result<std::vector<OpensslPointer<X509>>> parse_bundle(const TlsText& text);
[[nodiscard]] Result<std::vector<OpensslPointer<X509_CRL>>> parse_crls(const TlsText& text);
[[nodiscard]] Result<OpensslPointer<EVP_PKEY>> parse_key(const TlsText& text,
                                                         const std::string& password);

// Moves the key's certificate to the front, and each issuer after the certificate that it signed.
// Returns false and changes nothing if the key's certificate is already first or is missing.
bool put_leaf_first(std::vector<OpensslPointer<X509>>& chain, EVP_PKEY* key);

// Takes the certificates over.
[[nodiscard]] OpensslPointer<STACK_OF(X509)> stack_of(std::span<OpensslPointer<X509>> certificates);

// Returns the text of OpenSSL's last error and clears the error queue.
[[nodiscard]] std::string take_openssl_error();

}  // namespace godwit::net
