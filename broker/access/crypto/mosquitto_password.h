// Verifies a password against a hash of Mosquitto, with OpenSSL. Thread: any.
#pragma once

#include <string_view>

#include "broker/access/passwords/mosquitto_hash.h"

namespace godwit::crypto {

// Compares in constant time. Each iteration takes about a microsecond.
[[nodiscard]] bool fits_mosquitto_hash(const access::MosquittoHash& hash,
                                       std::string_view password);

}  // namespace godwit::crypto
