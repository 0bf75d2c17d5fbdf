// A node of a cluster takes commands on a Unix socket in its directory (broker/admin/control.h).
// Whoever may use that directory may give them.
#pragma once

#include <string>

namespace godwit::app {

[[nodiscard]] inline std::string control_socket_in(const std::string& directory) {
  return directory + "/control";
}

}  // namespace godwit::app
