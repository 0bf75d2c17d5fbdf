// The HTTP door lets scripts and web pages publish and receive (docs/http.md, ADR 0031). It
// translates requests for MQTT clients that live in this process:
//
//   socket ─► DoorConnection ─► LocalClient ─► Front::receive
//      ▲            │  ▲           │  ▲
//      └─ write buffer └───────────┘  └── write buffer
//
// The whole folder is pure. The I/O thread owns the sockets and the door, and makes every call.
// Only the first thread gets sockets for its door, so a local client is never handed over.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/front/front.h"

namespace godwit::net {

struct DoorSettings {
  std::vector<std::vector<std::string>> origins;  // Each listener serves these foreign web pages.
  HashKey id_key;                                 // This random key makes client ids unique.
};

class Door {
 public:
  struct Needs {
    front::Front& front;
    MetricSheet& metrics;
    std::function<void(front::ConnectionId)> withdraw_login;
  };
  Door(DoorSettings settings, const Needs& needs);
  ~Door();

  // These functions are about a socket, which the front has accepted as a PeerKind::kGatewaySocket.
  // The door takes all input, and pauses and closes the socket through the front.
  void accept(front::ConnectionIndex socket, std::uint16_t listener, front::Turn& turn);
  void receive(front::ConnectionIndex socket, std::string_view input, front::Turn& turn);
  void lost(front::ConnectionIndex socket);

  // These functions take what the front has for a connection without a socket: its output,
  // ResumeInput and CloseConnection. They ignore a connection that is not the door's.
  void flush_client(front::ConnectionIndex index, front::Turn& turn);
  void resume_client(front::ConnectionIndex index);
  void close_client(front::ConnectionIndex index, front::Turn& turn);

  // Gives the front what local clients have to say, and handles deadlines. It is called at most
  // once a turn, before Front::tick, so that no turn goes round in circles.
  void advance(front::Turn& turn);
  [[nodiscard]] Instant next_deadline() const;
  // Looks whether a retained read has ended or a socket has room. It is called before each flush.
  void poll(front::Turn& turn);
  // Answers all requests and closes all sockets.
  void stop(front::Turn& turn);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace godwit::net
