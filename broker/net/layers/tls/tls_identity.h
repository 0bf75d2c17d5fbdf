// Reads a client's name from its certificate. This header is private to the room's .cc files.
#pragma once

#include <openssl/ssl.h>

#include <string>

#include "broker/net/layers/tls/tls_settings.h"

namespace godwit::net {

// Returns the name of that kind in a verified certificate: the first alternative name of the kind,
// or the only common name. The result is empty if there is no such name, if there are several
// common names, or if MQTT could not carry the name (UTF-8 without U+0000, at most
// kCertificateNameBytesMax).
[[nodiscard]] std::string certificate_name(const X509* certificate, CertificateIdentity kind);

inline constexpr std::size_t kCertificateNameBytesMax = 1'024;

}  // namespace godwit::net
