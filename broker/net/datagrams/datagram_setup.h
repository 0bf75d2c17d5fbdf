// The application mails a DatagramSetup to the I/O thread that serves datagrams: first with all
// sockets, and after each reload with only the contexts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/net/datagrams/udp_socket.h"

namespace godwit::net {

class TlsContext;

// Both limits are at least 1.
struct DtlsLimits {
  std::size_t peers_max = 10'000;
  std::size_t unfinished_max = 4'096;
};

struct UdpListener {
  std::unique_ptr<UdpSocket> socket;
  std::uint16_t number = 0;
  bool answered_early = false;
};

struct DatagramSetup {
  std::vector<UdpListener> listeners;
  // The listener's number is the index. A listener without DTLS has null.
  std::vector<std::shared_ptr<const TlsContext>> contexts;
};

}  // namespace godwit::net
