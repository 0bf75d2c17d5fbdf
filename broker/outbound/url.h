// Reads the URL of a target. The check of allowed hosts and each kind use this one parser, and no
// library sees the original text, so they cannot disagree about the host. The code is pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::outbound {

struct Endpoint {
  std::string host;  // It is in lower case; IPv6 has no brackets.
  std::uint16_t port = 0;

  [[nodiscard]] std::string text() const;  // Such as "db.example:5432" or "[::1]:5432".
};

struct Url {
  std::string scheme;
  std::string user;   // It is decoded, and may be empty.
  Endpoint endpoint;  // The scheme gives the default port.
  std::string path;   // It is empty or begins with "/", and is not decoded.
  std::string query;  // This is the text after "?", not decoded.
};

// Knows mqtt, mqtts, ws, wss, http, https, postgresql, amqp and amqps. Refuses a password, a
// fragment, blanks and control characters. An error never quotes the text.
[[nodiscard]] Result<Url> parse_url(std::string_view text);
// Reads HOST:PORT, separated by commas.
[[nodiscard]] Result<std::vector<Endpoint>> parse_endpoints(std::string_view text);

}  // namespace godwit::outbound
