#include "broker/connector/kinds/rabbitmq/wire.h"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>
#include <vector>

#include "broker/net/layers/tls/tls_transform.h"

namespace godwit::rabbitmq {
namespace {

constexpr std::size_t kPieceBytes = std::size_t{64} << 10U;

}  // namespace

Wire::Wire(net::OwnedSocket socket, const std::shared_ptr<const net::TlsContext>& tls)
    : socket_(std::move(socket)), buffers_(kPieceBytes), read_buffer_(kPieceBytes) {
  if (tls != nullptr) {
    std::vector<std::unique_ptr<net::Transform>> chain;
    chain.push_back(std::make_unique<net::TlsTransform>(tls));
    tls_ = std::make_unique<net::Stream>(std::move(chain));
    tls_->start(buffers_);
  }
}

pollfd Wire::awaited(bool reads) const {
  // While nothing is read, a broken socket would end every wait at once.
  return {.fd = reads ? socket_.descriptor() : -1,
          .events = static_cast<short>(POLLIN | (can_send() ? POLLOUT : 0)),
          .revents = 0};
}

Result<bool, Fault> Wire::read() {
  input_.erase(input_.begin(), input_.begin() + static_cast<std::ptrdiff_t>(input_used_));
  input_used_ = 0;
  const ssize_t count =
      is_closed_ ? 0 : recv(socket_.descriptor(), read_buffer_.data(), read_buffer_.size(), 0);
  if (count == 0) {
    return fail(Fault{"RabbitMQ closed the connection"});
  }
  if (count < 0) {
    if (errno == EAGAIN || errno == EINTR) {
      return false;
    }
    return fail(Fault{"the connection broke: " + std::generic_category().message(errno)});
  }
  const auto bytes = std::span(read_buffer_).first(static_cast<std::size_t>(count));
  if (tls_ == nullptr) {
    decoded(bytes);
    return true;
  }
  const net::StreamState state = tls_->receive(bytes, buffers_, *this);
  if (state == net::StreamState::kFailed) {
    is_closed_ = true;
    return fail(Fault{"TLS failed: " + tls_->failure().what, true});
  }
  is_closed_ = state == net::StreamState::kClosed;
  return true;
}

bool Wire::can_send() const {
  if (tls_ == nullptr) {
    return !output_.empty();
  }
  return !tls_->unsent().empty() || (tls_->ready() && !is_closed_ && !output_.empty());
}

void Wire::flush() {
  while (can_send()) {
    const ByteView rest = ByteView(output_).subspan(output_used_);
    if (tls_ != nullptr && tls_->unsent().empty()) {
      const ByteView piece = rest.first(std::min(rest.size(), kPieceBytes));
      tls_->keep_unsent(tls_->encode({&piece, 1}, buffers_));
      output_used_ += piece.size();
    } else {
      const ByteView bytes = tls_ != nullptr ? tls_->unsent() : rest;
      const ssize_t count = send(socket_.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (count <= 0) {
        return;
      }
      if (tls_ != nullptr) {
        tls_->sent(static_cast<std::size_t>(count));
      } else {
        output_used_ += static_cast<std::size_t>(count);
      }
    }
    if (output_used_ == output_.size()) {
      output_.clear();
      output_used_ = 0;
    }
  }
}

}  // namespace godwit::rabbitmq
