// A Gateway translates another protocol for MQTT clients that live in this process (ADR 0031):
//
//   socket ─► Gateway ─► LocalClient ─► Front::receive
//      ▲        │  ▲        │  ▲
//      └─ write buffer ─────┘  └── write buffer
//
// The I/O thread owns the sockets and the gateways, and makes every call. Only the first thread has
// gateways, so a local client is never handed over. The time is LocalClients::now.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/time.h"
#include "broker/front/common/ids.h"

namespace godwit::gateway {

// A listener and its sockets have this id. With kNone they speak MQTT.
enum class GatewayId : std::uint8_t { kNone, kHttp };

class Gateway {
 public:
  virtual ~Gateway() = default;

  // These functions are about a socket, which the front has accepted as a PeerKind::kGatewaySocket.
  // The gateway takes all input, and writes, pauses and closes through front::GatewayPort.
  virtual void accept(front::ConnectionIndex socket, std::uint16_t listener) = 0;
  virtual void receive(front::ConnectionIndex socket, std::string_view input) = 0;
  virtual void lost(front::ConnectionIndex socket) = 0;

  // Does the work that was put off, and handles deadlines. It is called at most once a turn.
  virtual void advance() = 0;
  [[nodiscard]] virtual Instant next_deadline() const = 0;
  // Answers all requests and closes all sockets.
  virtual void stop() = 0;
};

}  // namespace godwit::gateway
