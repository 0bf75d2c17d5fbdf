// Reads certificates, keys and revocation lists from files. The caller validates them.
#pragma once

#include <string>

#include "base/result.h"
#include "broker/net/layers/tls/tls_settings.h"

namespace godwit::net {

// Returns the file as PEM, and converts it if it is DER. The file may have up to 4 MiB, which is
// more than any CA bundle needs.
[[nodiscard]] Result<TlsText> read_pem(const std::string& file);

}  // namespace godwit::net
