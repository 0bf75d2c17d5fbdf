#include "broker/outbound/url.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/encoding/percent.h"

namespace godwit::outbound {
namespace {

struct Scheme {
  std::string_view name;
  std::uint16_t port;
};
constexpr Scheme kSchemes[] = {{"mqtt", 1883}, {"mqtts", 8883},      {"ws", 80},
                               {"wss", 443},   {"http", 80},         {"https", 443},
                               {"amqp", 5672}, {"postgresql", 5432}, {"amqps", 5671}};

// A `default_port` of 0 demands a port.
Result<Endpoint> parse_endpoint(std::string_view text, std::uint16_t default_port) {
  const bool is_ipv6 = text.starts_with('[');
  const std::size_t end = text.find(is_ipv6 ? ']' : ':');
  if (is_ipv6 && end == std::string_view::npos) {
    return fail(Error{"lacks the ] of its address"});
  }
  Endpoint endpoint{std::string(is_ipv6 ? text.substr(1, end - 1) : text.substr(0, end)),
                    default_port};
  text.remove_prefix(is_ipv6 ? end + 1 : endpoint.host.size());
  for (char& one : endpoint.host) {
    one = one >= 'A' && one <= 'Z' ? static_cast<char>(one - 'A' + 'a') : one;
  }
  const char* allowed = is_ipv6 ? "0123456789abcdef:." : "0123456789abcdefghijklmnopqrstuvwxyz.-_";
  if (endpoint.host.empty() || endpoint.host.find_first_not_of(allowed) != std::string::npos) {
    return fail(Error{"has no valid host"});
  }
  if (!text.empty()) {
    const char* past = text.data() + text.size();
    const auto read = std::from_chars(text.data() + 1, past, endpoint.port);
    if (text.front() != ':' || read.ec != std::errc() || read.ptr != past) {
      endpoint.port = 0;
    }
  }
  if (endpoint.port == 0) {
    return fail(Error{"needs a port from 1 to 65535"});
  }
  return endpoint;
}

}  // namespace

std::string Endpoint::text() const {
  return !host.contains(':') ? fmt::format("{}:{}", host, port)
                             : fmt::format("[{}]:{}", host, port);
}

Result<Url> parse_url(std::string_view text) {
  if (std::ranges::any_of(text, [](char one) { return one <= ' ' || one > '~' || one == '#'; })) {
    return fail(Error{"may have only visible ASCII without #; write other bytes as %XX"});
  }
  const std::size_t colon = text.find("://");
  const auto* scheme = std::ranges::find(kSchemes, text.substr(0, colon), &Scheme::name);
  if (colon == std::string_view::npos || scheme == std::end(kSchemes)) {
    return fail(Error{"must begin with a known scheme, such as mqtts:// or https://"});
  }
  Url url;
  url.scheme = scheme->name;
  text.remove_prefix(colon + 3);
  std::string_view authority = text.substr(0, text.find_first_of("/?"));
  text.remove_prefix(authority.size());
  url.path = text.substr(0, text.find('?'));
  url.query = text.substr(std::min(text.size(), url.path.size() + 1));
  if (const std::size_t at = authority.rfind('@'); at != std::string_view::npos) {
    if (authority.find(':') < at) {
      return fail(Error{"must not hold a password; name a password_file"});
    }
    auto user = percent_decoded(authority.substr(0, at));
    if (!user || user->contains('\0')) {
      return fail(Error{"has a wrong %XX in its user name"});
    }
    url.user = std::move(*user);
    authority.remove_prefix(at + 1);
  }
  auto endpoint = parse_endpoint(authority, scheme->port);
  if (!endpoint) {
    return fail(endpoint.error());
  }
  url.endpoint = std::move(*endpoint);
  return url;
}

Result<std::vector<Endpoint>> parse_endpoints(std::string_view text) {
  std::vector<Endpoint> all;
  for (std::size_t from = 0; from <= text.size();) {
    from = std::min(text.find_first_not_of(' ', from), text.size());
    const std::size_t comma = std::min(text.find(',', from), text.size());
    auto one = parse_endpoint(text.substr(from, comma - from), 0);
    if (!one) {
      return fail(one.error());
    }
    all.push_back(std::move(*one));
    from = comma + 1;
  }
  return all;
}

}  // namespace godwit::outbound
