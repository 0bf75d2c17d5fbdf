// Reads addresses that are written as HOST:PORT.
#pragma once

#include <string_view>

namespace godwit {

// Returns "192.0.2.7" for "192.0.2.7:40312", and "::1" for "[::1]:40312".
[[nodiscard]] constexpr std::string_view host_in(std::string_view address) {
  const std::string_view host = address.substr(0, address.rfind(':'));
  const bool has_brackets = host.size() > 2 && host.front() == '[' && host.back() == ']';
  return has_brackets ? host.substr(1, host.size() - 2) : host;
}

}  // namespace godwit
