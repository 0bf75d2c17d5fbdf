// Parses the URL that says where a client connects to:
//
//   mqtt://user:password@host:1883/topic    mqtts:// for TLS
//   ws://user:password@host:80/path         wss:// for TLS
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace godwit::cli {

struct ClientUrl {
  bool tls = false;
  bool websocket = false;
  std::string host;  // IPv6 without brackets.
  std::optional<std::uint16_t> port;
  std::optional<std::string> user_name;
  std::optional<std::string> password;
  std::string topic;  // The topic of an mqtt or mqtts URL; may be empty.
  std::string path;   // The path of a ws or wss URL, with its slash; may be empty.
};

// User name, password and topic may be percent-encoded; a path is passed on as it is. The error is
// a whole sentence.
[[nodiscard]] Result<ClientUrl> parse_client_url(std::string_view text);

// Returns the standard port of the transport.
[[nodiscard]] std::uint16_t default_port(bool tls, bool websocket);

}  // namespace godwit::cli
