// A node with a disk serves the administration on a Unix socket in its directory. It needs no
// token there, because only root and the node's own user may use the socket.
#pragma once

#include <string>

namespace godwit::node {

[[nodiscard]] inline std::string control_socket_in(const std::string& directory) {
  return directory + "/control";
}

}  // namespace godwit::node
