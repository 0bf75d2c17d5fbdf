// Prepares users' files of certificates, keys and revocation lists for a TlsContext.
//
// Thread: any. It reads no file and no clock.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/net/layers/tls/tls_settings.h"

namespace godwit::net {

// Converts certificates, a key or revocation lists from DER to PEM. Returns nothing if the bytes
// are not DER. For PKCS #12 and PKCS #7 the error names the command that unpacks them.
[[nodiscard]] Result<std::optional<std::string>> pem_of_der(std::string_view bytes,
                                                            const std::string& name);

// Removes indentation and empty lines, and separates blocks that were joined without a line end.
[[nodiscard]] std::string tidy_pem(std::string_view text);

// Returns the chain with the key's certificate first, for libraries that need this order.
[[nodiscard]] std::string chain_with_leaf_first(const TlsCertificate& certificate);

// Returns a sentence for each certificate or revocation list in the text that has expired or is not
// yet valid, at most kDateWarningsMax. `now_seconds` counts from 1970.
inline constexpr std::size_t kDateWarningsMax = 8;
[[nodiscard]] std::vector<std::string> date_warnings(const TlsText& text, std::int64_t now_seconds);

// Returns a sentence if the chain, whose leaf comes first, leads to none of the authorities. It
// leaves dates to `date_warnings`.
[[nodiscard]] std::optional<std::string> issuer_warning(const TlsText& chain,
                                                        const TlsText& authorities);

}  // namespace godwit::net
