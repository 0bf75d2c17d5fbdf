// Builds the TLS and WebSocket layers between a client's socket and its packets.
#pragma once

#include <memory>

#include "base/random.h"
#include "base/result.h"
#include "broker/cli/pub_sub/pub_sub.h"
#include "broker/net/layers/stream.h"

namespace godwit::cli {

// Returns null for plain TCP. Reads the files that the transport names. The error is a sentence
// that says what cannot be used. `random` must outlive the stream.
[[nodiscard]] Result<std::unique_ptr<net::Stream>> make_client_stream(
    const ClientTransport& transport, Random& random);

}  // namespace godwit::cli
