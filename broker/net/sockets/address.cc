#include "broker/net/sockets/address.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <cstring>

namespace godwit::net {
namespace {

constexpr const char* kUnknown = "unknown";

}  // namespace

std::string address_text(const sockaddr& address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (address.sa_family == AF_INET) {
    sockaddr_in v4{};
    std::memcpy(&v4, &address, sizeof(v4));
    // inet_ntop calls sprintf, which would be a tenth of the instructions of a connect.
    char* end = text.data();
    for (const std::uint8_t number : std::bit_cast<std::array<std::uint8_t, 4>>(v4.sin_addr)) {
      end = std::to_chars(end, &text.back(), number).ptr;
      *end++ = '.';
    }
    end[-1] = ':';
    return {text.data(), std::to_chars(end, &text.back(), ntohs(v4.sin_port)).ptr};
  }
  if (address.sa_family == AF_INET6) {
    sockaddr_in6 v6{};
    std::memcpy(&v6, &address, sizeof(v6));
    inet_ntop(AF_INET6, &v6.sin6_addr, text.data(), text.size());
    return '[' + std::string(text.data()) + "]:" + std::to_string(ntohs(v6.sin6_port));
  }
  return kUnknown;
}

}  // namespace godwit::net
