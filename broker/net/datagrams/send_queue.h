// A SendQueue holds the datagrams of a thread until the end of its turn, or until their socket has
// room. Each socket has its own line, so that a full one holds up no other.
//
// Owner and thread: the I/O thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "broker/net/datagrams/udp_socket.h"

namespace godwit::net {

class SendQueue {
 public:
  // A line has room for a short notification to each of 100,000 devices.
  static constexpr std::size_t kBytesMax = std::size_t{16} << 20U;
  // One flush makes at most this many system calls for a socket.
  static constexpr std::size_t kCallsMax = 16;

  // The most urgent value comes last.
  enum class Left : std::uint8_t { kNothing, kBlocked, kMore };

  explicit SendQueue(DatagramProbe& probe) : probe_(probe) {}

  // The sockets are added in the order of DatagramPeer::socket, and outlive the last flush.
  void add(UdpSocket& socket) { lines_.push_back({&socket, {}, 0}); }
  // Drops the datagram if its line is full.
  void push(const gateway::DatagramPeer& peer, ByteView datagram);
  [[nodiscard]] Left flush();
  [[nodiscard]] bool empty() const { return count_ == 0; }

 private:
  struct Line {
    UdpSocket* socket;
    Bytes bytes;  // Each datagram follows its peer and its size.
    std::size_t sent;
  };

  // Returns false if the socket is full.
  [[nodiscard]] bool send_batch(Line& line);

  DatagramProbe& probe_;
  std::vector<Line> lines_;
  std::vector<Datagram> batch_;
  std::size_t count_ = 0;
};

}  // namespace godwit::net
