#include "broker/net/server/http_connection.h"

#include <sys/socket.h>

#include <asio/buffer.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include <cstring>
#include <utility>

#include "broker/net/accept/acceptor.h"

namespace godwit::net {

namespace {

constexpr std::size_t kHttpReadBytes = std::size_t{16} << 10U;
// No method of HTTP begins with the type of a TLS record that has a handshake.
constexpr std::byte kTlsHandshakeRecord{0x16};

http::Peer peer_of(HttpConnection::Socket& socket) {
  asio::error_code error;
  const auto any = socket.remote_endpoint(error);
  asio::ip::tcp::endpoint tcp;
  if (!error && any.protocol().family() != AF_UNIX && any.size() <= tcp.capacity()) {
    std::memcpy(tcp.data(), any.data(), any.size());
    return {endpoint_text(tcp)};
  }
  ucred process{};
  socklen_t size = sizeof(process);
  const bool is_known =
      !error && ::getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &process, &size) == 0;
  return is_known ? http::Peer{"uid " + std::to_string(process.uid), true} : http::Peer{"unknown"};
}

}  // namespace

HttpConnection::HttpConnection(Socket socket, StreamBuffers& buffers)
    : socket_(std::move(socket)),
      timer_(socket_.get_executor()),
      buffers_(buffers),
      peer_(peer_of(socket_)) {}

asio::awaitable<bool> HttpConnection::read() {
  input_.resize(kHttpReadBytes);
  asio::error_code error;
  input_.resize(co_await socket_.async_read_some(asio::buffer(input_),
                                                 asio::redirect_error(asio::use_awaitable, error)));
  co_return !error;
}

bool HttpConnection::shakes_hands() const {
  return has_begun_ ? is_encrypted() && !stream_->ready() : input_.front() == kTlsHandshakeRecord;
}

asio::awaitable<bool> HttpConnection::decode(std::shared_ptr<const TlsContext> tls) {
  if (!has_begun_ && shakes_hands()) {
    stream_ = make_server_stream({.tls = std::move(tls), .websocket = {}});
  }
  has_begun_ = true;
  if (!is_encrypted()) {
    decoded(input_);
    co_return true;
  }
  const StreamState state = stream_->receive(input_, buffers_, *this);
  const bool is_sent = co_await send_unsent();
  co_return is_sent&& state == StreamState::kOpen;
}

asio::awaitable<bool> HttpConnection::send(ByteView bytes) {
  asio::error_code error;
  co_await asio::async_write(socket_, asio::buffer(bytes.data(), bytes.size()),
                             asio::redirect_error(asio::use_awaitable, error));
  co_return !error;
}

asio::awaitable<bool> HttpConnection::send_unsent() {
  const bool is_sent = co_await send(stream_->unsent());
  stream_->sent(stream_->unsent().size());
  co_return is_sent;
}

asio::awaitable<bool> HttpConnection::write(std::string_view text) {
  const ByteView bytes = as_bytes(text);
  if (!is_encrypted()) {
    co_return co_await send(bytes);
  }
  stream_->keep_unsent(
      stream_->encode({&bytes, 1}, buffers_));  // Others use the buffers meanwhile.
  co_return co_await send_unsent();
}

asio::awaitable<void> HttpConnection::linger() {
  if (is_encrypted()) {
    stream_->finish(buffers_);
    co_await send_unsent();
  }
  asio::error_code ignored;
  socket_.shutdown(Socket::shutdown_send, ignored);
  for (bool has_more = true; has_more;) {
    has_more = co_await read();
  }
}

asio::awaitable<void> HttpConnection::wait() {
  asio::error_code ignored;
  timer_.expires_at(std::chrono::steady_clock::time_point::max());
  if (is_open()) {
    co_await timer_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  }
}

void HttpConnection::close() {
  asio::error_code ignored;
  socket_.close(ignored);
  wake();
}

}  // namespace godwit::net
