// Parses the PROXY protocol, versions 1 and 2, by which a load balancer sends its client's address
// at the start of the stream. https://www.haproxy.org/download/2.8/doc/proxy-protocol.txt
//
// Pure. Everything is bounded: a line of version 1 ends within 107 bytes, a header of version 2
// within kProxyHeaderBytesMax.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::net {

// Version 2 allows 64 KiB of extra fields, which we ignore; real headers have a few hundred bytes.
inline constexpr std::size_t kProxyHeaderBytesMax = 4'096;

struct ProxyHeader {
  // The client's address: "192.0.2.7:40312", "[2001:db8::7]:40312". It is empty if the balancer
  // connects on its own behalf (LOCAL, UNKNOWN) or the protocol is not TCP over IP; the socket's
  // own peer address applies then.
  std::string address;
  std::size_t size = 0;  // Bytes of the header.
};

struct ProxyError {
  std::string_view what;  // A literal.
};

// Parses the header at the start of `bytes`. Returns nothing while the header is incomplete. Never
// reads beyond kProxyHeaderBytesMax bytes.
[[nodiscard]] Result<std::optional<ProxyHeader>, ProxyError> parse_proxy_header(ByteView bytes);

}  // namespace godwit::net
