// Explains why an address cannot be bound, and what to do if the port is in use.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/result.h"
#include "broker/net/sockets/listen_error.h"

namespace godwit::node {

// The `bind` option that names the address.
struct BindOption {
  std::string_view section;  // "listener.tcp"
  std::size_t instance = 0;
  std::string_view flag;   // The flag that sets only this option; empty if only `--set` does.
  std::string_view value;  // Already validated.
};

[[nodiscard]] Error listen_problem(const net::ListenError& error, const BindOption& option);

}  // namespace godwit::node
