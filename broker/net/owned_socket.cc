#include "broker/net/owned_socket.h"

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

}  // namespace godwit::net
