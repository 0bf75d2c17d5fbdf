// A DatagramGateway serves peers that have no socket of their own. broker/net removes DTLS, so the
// gateway sees plain datagrams.
//
// Thread: one I/O thread has all datagram sockets of a node, so no peer ever moves.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <type_traits>

#include "base/bytes.h"
#include "broker/gateway/gateway.h"

namespace godwit::gateway {

// A gateway compares and hashes these bytes, and only broker/net reads the addresses.
struct DatagramPeer {
  std::array<std::uint8_t, 16> ip = {};
  std::array<std::uint8_t, 16> local_ip = {};  // Answers leave from this address.
  std::uint64_t association = 0;  // Each finished DTLS handshake has a new number. 0 means no DTLS.
  std::uint32_t scope = 0;        // This is the interface of a link-local address.
  std::uint16_t port = 0;
  std::uint16_t socket = 0;

  friend bool operator==(const DatagramPeer&, const DatagramPeer&) = default;
};
static_assert(std::has_unique_object_representations_v<DatagramPeer>);

struct DatagramPeerFacts {
  std::uint16_t listener = 0;
  bool answered_early = false;
  std::string address = {};      // It has the form "192.0.2.7:5683".
  std::string proven_name = {};  // A key or a certificate has proven it. It may be empty.
  std::string certificate_chain = {};
};

// No function of the port calls the gateway.
class DatagramPort {
 public:
  virtual ~DatagramPort() = default;

  // Copies the datagram, and sends it at the end of the turn. It may be lost.
  virtual void send(const DatagramPeer& peer, ByteView datagram) = 0;
  // The peer must not have been reported as lost.
  [[nodiscard]] virtual DatagramPeerFacts facts_of(const DatagramPeer& peer) const = 0;
};

class DatagramGateway : public Gateway {
 public:
  // This is called before the first datagram. The gateway's destructor does not use the port.
  virtual void attach(DatagramPort& port) = 0;
  virtual void receive(const DatagramPeer& peer, ByteView datagram) = 0;
  // Reports that a DTLS association has ended.
  virtual void lost(const DatagramPeer& peer) = 0;
};

}  // namespace godwit::gateway
