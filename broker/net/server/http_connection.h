// An HttpConnection moves the bytes of one client of the HttpServer, through TLS if the client
// begins with that. Private to the room. Thread: the service thread.
#pragma once

#include <asio/awaitable.hpp>
#include <asio/generic/stream_protocol.hpp>
#include <asio/steady_timer.hpp>
#include <memory>
#include <string>
#include <string_view>

#include "broker/http/service.h"
#include "broker/net/layers/server_layers.h"

namespace godwit::net {

class HttpConnection : private DecodedSink {
 public:
  using Socket = asio::generic::stream_protocol::socket;  // This is TCP, or a Unix socket.
  // `buffers` outlives the connection.
  HttpConnection(Socket socket, StreamBuffers& buffers);

  // These return false when the connection must end. `read` waits for bytes of the socket, and
  // `decode` appends what they mean to `received`. `tls` matters only for the first bytes.
  [[nodiscard]] asio::awaitable<bool> read();
  [[nodiscard]] asio::awaitable<bool> decode(std::shared_ptr<const TlsContext> tls);
  asio::awaitable<bool> write(std::string_view text);
  // Ends the output, and discards input until the client closes. Unread input would reset the
  // connection, and the client or its proxy could lose the response.
  asio::awaitable<void> linger();
  // Returns after `wake` or `close`.
  asio::awaitable<void> wait();
  void wake() { timer_.cancel(); }
  // The pending operation fails, which ends its coroutine.
  void close();

  [[nodiscard]] bool is_open() const { return socket_.is_open(); }
  [[nodiscard]] bool is_encrypted() const { return stream_ != nullptr; }
  // Returns whether the bytes that `decode` would take are part of a handshake of TLS.
  [[nodiscard]] bool shakes_hands() const;
  [[nodiscard]] const http::Peer& peer() const { return peer_; }

  std::string received;  // These bytes are not parsed yet.

 private:
  void ready(const PeerFacts& /*facts*/) override {}
  void decoded(std::span<std::byte> bytes) override { received += as_text(bytes); }
  asio::awaitable<bool> send(ByteView bytes);
  asio::awaitable<bool> send_unsent();

  Socket socket_;
  asio::steady_timer timer_;  // It never expires.
  StreamBuffers& buffers_;
  const http::Peer peer_;
  Bytes input_;
  bool has_begun_ = false;
  std::unique_ptr<Stream> stream_;
};

}  // namespace godwit::net
