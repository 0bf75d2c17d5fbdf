// A UdpSocket is a bound, non-blocking socket that reads and writes many datagrams in one call.
// In a DatagramPeer, an IPv4 address has its mapped form, ::ffff:192.0.2.7.
//
// Thread: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "base/bytes.h"
#include "base/os/file.h"
#include "base/result.h"
#include "broker/gateway/datagram_gateway.h"
#include "broker/net/datagrams/datagram_probe.h"
#include "broker/net/sockets/listen_error.h"

namespace godwit::net {

// A larger datagram is dropped. CoAP's largest block has 1,024 bytes.
inline constexpr std::size_t kDatagramBytesMax = 2'048;

struct Datagram {
  gateway::DatagramPeer peer;
  ByteView bytes;
};

class UdpSocket {
 public:
  static constexpr std::size_t kBatchMax = 32;

  struct Received {
    std::span<Datagram> datagrams;  // They are valid until the next `receive`.
    bool has_more = false;
  };

  // Fails if another socket has the port, even one that is willing to share it.
  [[nodiscard]] static Result<std::unique_ptr<UdpSocket>, ListenError> open(const std::string& ip,
                                                                            std::uint16_t port);
  ~UdpSocket();

  [[nodiscard]] int descriptor() const { return descriptor_.get(); }
  // Returns the address with the port that was actually bound.
  [[nodiscard]] const std::string& address() const { return address_; }

  // Leaves out what is too large, and what must not be answered.
  [[nodiscard]] Received receive(DatagramProbe& probe);
  // Takes 1 to kBatchMax datagrams, and returns how many of the first are sent or have failed.
  // 0 means that the socket is full.
  [[nodiscard]] std::size_t send(std::span<const Datagram> datagrams, DatagramProbe& probe);

 private:
  struct Buffers;
  UdpSocket(os::Descriptor descriptor, std::string address, bool is_wildcard);

  const os::Descriptor descriptor_;
  const std::string address_;
  const bool is_wildcard_;
  std::uint32_t kernel_drops_ = 0;
  const std::unique_ptr<Buffers> buffers_;
};

// Returns "192.0.2.7:5683" or "[2001:db8::1]:5683".
[[nodiscard]] std::string address_text(const gateway::DatagramPeer& peer);

}  // namespace godwit::net
