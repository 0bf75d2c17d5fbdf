// Serves clients that have a pre-shared key. This header is private to the room's .cc files.
#pragma once

#include <openssl/ssl.h>

#include <string_view>

#include "broker/net/layers/tls/tls_context.h"

namespace godwit::net {

// `owner` has the keys, and outlives all handshakes. The context must not resume sessions.
void accept_pre_shared_keys(SSL_CTX* context, TlsContext& owner);

// Returns the identity of the client's key, or nothing. Only a finished handshake has proven it.
[[nodiscard]] std::string_view psk_identity(const SSL* connection);

}  // namespace godwit::net
