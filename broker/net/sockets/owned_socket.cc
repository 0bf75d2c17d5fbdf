#include "broker/net/sockets/owned_socket.h"

#include <poll.h>
#include <unistd.h>

namespace godwit::net {

OwnedSocket::~OwnedSocket() {
  if (descriptor_ < 0) {
    return;
  }
  // Linux frees the descriptor even if close returns an error.
  static_cast<void>(close(descriptor_));
  if (limit_ != nullptr) {
    limit_->give_back();
  }
}

bool OwnedSocket::is_closed_by_peer() const {
  pollfd look{.fd = descriptor_, .events = POLLRDHUP, .revents = 0};
  return poll(&look, 1, 0) == 1;
}

}  // namespace godwit::net
