// Connects to a server by name. These calls block their thread and are meant for client programs.
#pragma once

#include <poll.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "broker/net/sockets/owned_socket.h"

namespace godwit::net {

struct ServerAddress {
  std::string host;  // A name or an address; IPv6 without brackets.
  std::uint16_t port = 0;
  std::string from = {};  // The local name or address to connect from; empty: any.
};

// Returns a text such as "localhost:1883" or "[::1]:1883".
[[nodiscard]] std::string address_text(const ServerAddress& server);

// Waits as poll does, for a caller that has other work meanwhile. Returning false gives up.
using ConnectWait = std::function<bool(pollfd& socket, Instant until)>;

// Returns a connected, non-blocking socket. All addresses of the name are tried in the resolver's
// order, each with an equal share of the time until `deadline`. The resolver runs first and has its
// own time limit. The error is that of the last address: "cannot connect to localhost:1883:
// Connection refused".
[[nodiscard]] Result<OwnedSocket> connect_to(const ServerAddress& server, const Clock& clock,
                                             Instant deadline, const ConnectWait& wait = {});

// Returns the numeric addresses of the server, for a library that connects by itself.
[[nodiscard]] Result<std::vector<std::string>> addresses_of(const ServerAddress& server,
                                                            const Clock& clock,
                                                            const ConnectWait& wait);

}  // namespace godwit::net
