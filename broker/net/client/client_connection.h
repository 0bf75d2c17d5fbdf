// ClientConnection runs one connection of a client (broker/client) over a socket. It serves the
// command line and any other program that has few connections and a thread that may block. I/O
// threads never use it.
//
//   open ─► turn … turn ─► the client has ended: last bytes are sent, the peer closes ─► false
//
// Owner and thread: the caller's. `client` and `events` outlive it; `turn` delivers the events.
#pragma once

#include <poll.h>

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"
#include "broker/client/client.h"
#include "broker/net/client/client_socket.h"
#include "broker/net/layers/stream.h"

namespace godwit::net {

class ClientConnection final : private DecodedSink {
 public:
  static constexpr std::size_t kReadBytes = std::size_t{64} << 10U;

  // `stream` holds the layers between the socket and the packets; it is null for plain TCP.
  // One read takes at most `read_bytes`.
  ClientConnection(client::Client& client, client::ClientEvents& events, const Clock& clock,
                   std::unique_ptr<Stream> stream = nullptr, std::size_t read_bytes = kReadBytes);
  ClientConnection(const ClientConnection&) = delete;
  ClientConnection& operator=(const ClientConnection&) = delete;
  ~ClientConnection() override = default;

  // Blocks until the TCP connection is established or fails, or until `deadline`. On success,
  // CONNECT is on its way. The errors are those of connect_to. Call it only once.
  [[nodiscard]] Result<void> open(const ServerAddress& server, Instant deadline);
  // Does the same with a connected, non-blocking socket, such as one end of a socket pair.
  void open(OwnedSocket socket);

  // Sends pending output, waits, and then reads and writes. The wait ends when the socket or one of
  // `others` is ready (their `revents` are filled as by poll), at the client's deadline, or at
  // `until`. Returns false once the connection has ended and nothing more can be done for it.
  [[nodiscard]] bool turn(Instant until, std::span<pollfd> others = {});

  // A caller that does its own waiting makes a turn of three steps: it calls `flush`, polls
  // `awaited` until the client's deadline, and passes the `revents` to `serve`. That reads and
  // ticks, and leaves the replies for the next `flush`.
  void flush();
  [[nodiscard]] pollfd awaited() const;
  void serve(short revents);

  // Returns the socket, for a caller that waits for many connections; -1 once it is closed.
  [[nodiscard]] int descriptor() const { return socket_.descriptor(); }

  // Returns true if some output has not been sent.
  [[nodiscard]] bool has_output() const;

  // Returns why the TCP connection was lost, for a human: "Connection reset by peer". The text is
  // empty if the connection was not lost, or if the peer closed it without an error.
  [[nodiscard]] std::string_view loss() const { return loss_; }

 private:
  void ready(const PeerFacts& /*facts*/) override {}
  void decoded(std::span<std::byte> bytes) override;

  void flush_plain();
  void flush_stream();
  // Returns the number of bytes that the socket took; 0 if it is full or has failed.
  [[nodiscard]] std::size_t send_some(ByteView bytes);
  [[nodiscard]] bool send_unsent();
  void read();
  void lost(std::string why);
  // Returns whether there is something to wait for, and closes the socket if there is not.
  [[nodiscard]] bool goes_on();
  // Sends the last bytes after the client has ended, then waits for the peer to close. Returns
  // false when that is done.
  [[nodiscard]] bool say_goodbye();
  // Returns the `revents` of the socket.
  [[nodiscard]] short wait(Instant until, std::span<pollfd> others);

  client::Client& client_;
  client::ClientEvents& events_;
  const Clock& clock_;
  std::unique_ptr<Stream> stream_;
  StreamBuffers buffers_;
  OwnedSocket socket_;
  std::vector<std::byte> read_buffer_;
  Bytes unread_;  // The received part of an incomplete packet.
  std::vector<pollfd> polled_;
  std::string loss_;
  bool write_failed_ = false;  // Sending is impossible; received bytes are still read.
  bool said_goodbye_ = false;
  Instant goodbye_deadline_ = kNever;  // Set when the client ends; each send extends it.
};

}  // namespace godwit::net
