// Verifies a password against the hash of another system, with OpenSSL and libcrypt. The functions
// compare in constant time. Thread: any.
#pragma once

#include <string_view>

#include "broker/access/passwords/imported_hash.h"
#include "broker/access/passwords/mosquitto_hash.h"

namespace godwit::crypto {

// Each iteration takes about a microsecond.
[[nodiscard]] bool fits_mosquitto_hash(const access::MosquittoHash& hash,
                                       std::string_view password);
[[nodiscard]] bool fits_imported_hash(const access::ImportedHash& hash, std::string_view password);
// The hash has passed `is_bcrypt`. Only the first 72 bytes of the password count, as they did when
// the hash was made. A password with a zero byte never fits.
[[nodiscard]] bool fits_bcrypt(std::string_view hash, std::string_view password);

}  // namespace godwit::crypto
