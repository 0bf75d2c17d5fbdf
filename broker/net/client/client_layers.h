// Describes the layers of a client's connection, and builds a stream from them.
// layers/server_layers.h is the counterpart for the server.
//
// Thread: any.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/random.h"
#include "broker/net/layers/stream.h"
#include "broker/net/layers/tls/tls_context.h"

namespace godwit::net {

// The location of the WebSocket on the server.
struct WebSocketTarget {
  std::string host;  // In the form of a URL: "broker.example:8083".
  std::string path;
};

struct ClientLayers {
  std::shared_ptr<const TlsContext> tls;     // From TlsContext::client; null means no TLS.
  std::optional<WebSocketTarget> websocket;  // Empty means no WebSocket.
};

// Returns the stream for a new connection, or null if it has no layer. `random` outlives it.
[[nodiscard]] std::unique_ptr<Stream> make_client_stream(const ClientLayers& layers,
                                                         Random& random);

}  // namespace godwit::net
