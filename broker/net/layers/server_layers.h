// Describes the layers of a listener's connections, and builds a stream from them.
//
// Thread: any.
#pragma once

#include <memory>

#include "broker/net/layers/stream.h"
#include "broker/net/layers/tls/tls_context.h"
#include "broker/net/layers/websocket/websocket_handshake.h"

namespace godwit::net {

struct ServerLayers {
  bool proxy_protocol = false;
  std::shared_ptr<const TlsContext> tls;               // Null means no TLS.
  std::shared_ptr<const WebSocketSettings> websocket;  // Null means no WebSocket.
};

// Returns the stream for a new connection, or null if it has no layer.
[[nodiscard]] std::unique_ptr<Stream> make_server_stream(const ServerLayers& layers);

}  // namespace godwit::net
