// These helpers give tests the client's end of real sockets on the loopback.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "broker/net/sockets/owned_socket.h"

namespace godwit::net::test {

// A Peer is the client's end of a connection. Blocking calls give up after 10 s and fail the test.
class Peer {
 public:
  Peer() = default;
  explicit Peer(OwnedSocket socket) : socket_(std::move(socket)) {}

  void send(ByteView bytes);
  void send(std::string_view text) { send(as_bytes(text)); }
  // Sends as much as the socket takes without waiting.
  std::size_t send_some(ByteView bytes);
  // Returns at least one byte, unless the connection has ended.
  Bytes receive_some();
  Bytes receive(std::size_t count);
  std::string receive_text_until_end();
  // Reads the bytes that have arrived. Notes the end of the connection, and whether it was a reset.
  void poll_into(Bytes& received);

  // Waits for the other side to close, and returns whether it did. A reset does not count.
  [[nodiscard]] bool at_end();
  [[nodiscard]] bool ended() const { return ended_; }
  [[nodiscard]] bool was_reset() const { return reset_; }

  void shutdown_write();
  // Closes so that the other side gets a reset.
  void reset();
  void close() { socket_ = OwnedSocket(); }
  [[nodiscard]] int descriptor() const { return socket_.descriptor(); }

 private:
  OwnedSocket socket_;
  bool ended_ = false;
  bool reset_ = false;
};

struct Pair {
  Peer client;
  OwnedSocket server;  // Non-blocking, as from a listener.
};
// A `buffer_bytes` other than 0 sets the server's send buffer and the client's receive buffer.
[[nodiscard]] Pair connected_pair(int buffer_bytes = 0);

[[nodiscard]] Peer connect_to(const std::string& ip, std::uint16_t port);
// These create the socket first and connect it later, for tests that run out of descriptors.
[[nodiscard]] Peer unconnected_socket();
void connect(Peer& peer, std::uint16_t port);

[[nodiscard]] Bytes patterned_bytes(std::size_t count);

}  // namespace godwit::net::test
