// Formats socket addresses as text.
#pragma once

#include <string>

struct sockaddr;

namespace godwit::net {

// Returns "192.0.2.7:40312" or "[2001:db8::1]:40312", or "unknown" for another address family.
[[nodiscard]] std::string address_text(const sockaddr& address);

}  // namespace godwit::net
