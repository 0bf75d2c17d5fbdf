#include "cluster/peer/security/certified_name.h"

#include <algorithm>
#include <string>

namespace godwit::peer {
namespace {

bool is_ip_address(std::string_view host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string_view::npos;
}

std::string canonical_dns_name(std::string_view name) {
  if (name.ends_with('.')) {
    name.remove_suffix(1);
  }
  std::string canonical(name);
  std::ranges::transform(canonical, canonical.begin(), [](char letter) {
    return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
  });
  return canonical;
}

}  // namespace

bool certifies(std::string_view certified, std::string_view host) {
  if (is_ip_address(host)) {
    return !host.empty() && certified == host;
  }
  const std::string pattern = canonical_dns_name(certified);
  const std::string name = canonical_dns_name(host);
  if (pattern == name) {
    return true;
  }
  const std::size_t dot = name.find('.');
  return pattern.starts_with("*.") && std::ranges::count(pattern, '.') >= 2 && dot != 0 &&
         dot != std::string::npos && name.substr(dot) == pattern.substr(1);
}

}  // namespace godwit::peer
