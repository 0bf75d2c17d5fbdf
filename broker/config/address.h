// Parses the address that a listener binds, as written in the configuration.
//
//   127.0.0.1:1883  [2001:db8::1]:1883    one address
//   localhost:1883                        127.0.0.1 and, if the machine has it, ::1
//   *:1883                                0.0.0.0 and, if the machine has IPv6, ::
//
// Other host names are refused, because a resolver's answer may change unexpectedly.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::config {

struct BindAddress {
  std::string ip;  // Without brackets.
  std::uint16_t port = 0;
  bool loopback = false;
  bool optional = false;  // Skipped if the machine lacks the address family.
};

// The error is a sentence that quotes the text: "`x` is not an address to bind to; …".
[[nodiscard]] Result<std::vector<BindAddress>> parse_bind(std::string_view text);

// Formats an address as "127.0.0.1:1883" or "[::1]:1883".
[[nodiscard]] std::string address_text(std::string_view ip, std::uint16_t port);

}  // namespace godwit::config
