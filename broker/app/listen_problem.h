// Says why an address cannot be bound, and how to get past a port that is taken.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/result.h"
#include "broker/net/listen_error.h"

namespace godwit::app {

// The option `bind` that has asked for the address.
struct BindOption {
  std::string_view section;  // "listener.tcp"
  std::size_t instance = 0;
  std::string_view flag;   // It sets this option and no other. Empty: only `--set` does.
  std::string_view value;  // It was checked when it was read.
};

[[nodiscard]] Error listen_problem(const net::ListenError& error, const BindOption& option);

}  // namespace godwit::app
