// A Gateway translates another protocol for MQTT clients that live in this process (ADR 0031):
//
//   socket ─► Gateway ─► LocalClient ─► Front::receive
//      ▲        │  ▲        │  ▲
//      └─ write buffer ─────┘  └── write buffer
//
// Each I/O thread owns its sockets and one gateway of each protocol, and makes every call. The time
// is LocalClients::now.
//
// A local client is never handed over. So a gateway must use a client id only on one thread, its
// home (LocalClients::home_of), and moves the socket there before it logs in (ADR 0045).
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/ids.h"
#include "base/time.h"
#include "broker/front/common/ids.h"

namespace godwit::gateway {

// A listener and its sockets have this id. With kNone they speak MQTT.
enum class GatewayId : std::uint8_t { kNone, kHttp, kCoap, kAmqp };

// Luggage is the state of a moving socket. Each gateway has a subclass, which any thread may
// destroy.
struct Luggage {
  virtual ~Luggage() = default;
  ThreadIndex to;
};

class Gateway {
 public:
  virtual ~Gateway() = default;

  // Does the work that was put off, and handles deadlines. It is called at most once a turn.
  virtual void advance() = 0;
  [[nodiscard]] virtual Instant next_deadline() const = 0;
  // Answers all requests and closes all sockets. It is called again after each late arrival.
  virtual void stop() = 0;
};

// A StreamGateway serves connected sockets. datagram_gateway.h has the other kind.
class StreamGateway : public Gateway {
 public:
  // These functions are about a socket, which the front has accepted as a PeerKind::kGatewaySocket.
  // The gateway takes all input, and writes, pauses and closes through front::GatewayPort.
  virtual void accept(front::ConnectionIndex socket, std::uint16_t listener) = 0;
  virtual void receive(front::ConnectionIndex socket, std::string_view input) = 0;
  virtual void lost(front::ConnectionIndex socket) = 0;
  // Forgets a socket that the gateway has put on LocalClients::leaving. Returns null if it stays.
  [[nodiscard]] virtual std::unique_ptr<Luggage> depart(front::ConnectionIndex socket) = 0;
  // Takes a socket from the same gateway of another thread. Its unsent output has come along.
  virtual void arrive(front::ConnectionIndex socket, std::uint16_t listener,
                      std::unique_ptr<Luggage> luggage) = 0;
};

}  // namespace godwit::gateway
