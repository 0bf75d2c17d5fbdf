// A node with a disk takes commands on a Unix socket in its directory (broker/admin/control.h).
// The socket accepts commands from every user who has access to that directory.
#pragma once

#include <string>

namespace godwit::app {

[[nodiscard]] inline std::string control_socket_in(const std::string& directory) {
  return directory + "/control";
}

}  // namespace godwit::app
