// Opens a listening socket. This header includes Asio, so it is private to the room's .cc files.
#pragma once

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <cstdint>
#include <string>

#include "base/result.h"
#include "broker/net/sockets/listen_error.h"

namespace godwit::net {

// Listens on a numeric IP address. Accepted sockets inherit TCP_NODELAY and SO_KEEPALIVE, which
// saves two system calls per connection. IPv6 sockets accept only IPv6, so that `0.0.0.0` and `::`
// may both be listed.
[[nodiscard]] Result<asio::ip::tcp::acceptor, ListenError> open_acceptor(asio::io_context& context,
                                                                         const std::string& ip,
                                                                         std::uint16_t port);

// Returns a text such as "127.0.0.1:1883" or "[::1]:1883".
[[nodiscard]] std::string endpoint_text(const asio::ip::tcp::endpoint& endpoint);

}  // namespace godwit::net
