// A DtlsServer holds the DTLS peers of all sockets of a thread.
//
//   ClientHello ─► cookie ─► ClientHello with cookie ─► handshake ─► association ─► gateway
//                 no state                            unfinished_max   peers_max
//
// An address may have a handshake and an association at once, as after the reboot of a device.
// Only a finished handshake replaces or crowds out an association (RFC 6347, section 4.2.8).
// Handshakes take no time in `receive`: their input waits for `step`.
//
// Owner and thread: the I/O thread.
#pragma once

#include <array>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/telemetry/log.h"
#include "broker/net/datagrams/datagram_setup.h"
#include "broker/net/datagrams/dtls_connection.h"
#include "broker/net/datagrams/dtls_cookies.h"

namespace godwit::net {

class DtlsServer {
 public:
  // A flight is sent about ten times within this time.
  static constexpr Duration kHandshakeDeadline = std::chrono::minutes(2);
  // This much input may wait for one handshake. The longest chain of certificates fits.
  static constexpr std::size_t kInputBytesMax = std::size_t{40} << 10U;

  struct Needs {
    gateway::DatagramGateway& gateway;
    SendQueue& queue;
    DatagramProbe& probe;
    const Log& log;
  };
  DtlsServer(const Needs& needs, const DtlsLimits& limits) : needs_(needs), limits_(limits) {}

  // Takes the contexts by DatagramPeer::socket, and closes the peers whose key they lack.
  // Later steps close the peers whose certificate they revoke.
  void set_contexts(std::vector<std::shared_ptr<const TlsContext>> contexts);
  [[nodiscard]] bool serves(std::uint16_t socket) const { return contexts_[socket] != nullptr; }

  void receive(const Datagram& datagram, Instant now);
  void send(const gateway::DatagramPeer& peer, ByteView datagram);
  [[nodiscard]] const DtlsConnection& connection_of(const gateway::DatagramPeer& peer) const;

  [[nodiscard]] Instant next_deadline() const {
    if (!unchecked_.empty()) {
      return Instant::min();
    }
    return agenda_.empty() ? kNever : agenda_.begin()->first;
  }
  // Checks one certificate, or works on the handshake that is due first. The next deadline must
  // have come.
  void step(Instant now);
  // Says goodbye to all peers, and does not tell the gateway.
  void close_all();

 private:
  struct Peer;
  using Place = std::list<Peer>::iterator;
  using Agenda = std::multimap<Instant, Place>;
  struct Peer {
    Peer(std::shared_ptr<const TlsContext> context, const DtlsIo& io)
        : address(io.peer), connection(std::move(context), io) {}
    [[nodiscard]] gateway::DatagramPeer id() const;

    const gateway::DatagramPeer address;  // Its `association` is 0.
    DtlsConnection connection;
    DtlsCookie cookie = {};  // It tells a repeated ClientHello from a new one.
    std::uint64_t association = 0;
    // Only the handshake uses the rest.
    Bytes input;
    Instant deadline;
    Agenda::iterator due;
  };
  struct Hash {
    HashKey key;
    std::size_t operator()(const gateway::DatagramPeer& address) const;
  };
  struct Table {
    std::list<Peer> order;  // The first one gives way.
    std::unordered_map<gateway::DatagramPeer, Place, Hash> places{0, Hash{random_hash_key()}};
  };

  void take_hello(const gateway::DatagramPeer& from, const DtlsRecord& record,
                  const DtlsHello& hello, Instant now);
  void take_record(const gateway::DatagramPeer& from, const DtlsRecord& record);
  void keep_for_step(Place peer, const DtlsRecord& record);
  void decrypt(Place peer, const DtlsRecord& record);
  void schedule(Place peer, Instant at);
  void check_next_certificate();
  void admit(Place peer);
  void give_up(Place peer, DtlsOutcome how, std::string_view what);
  void end(Place peer, DtlsEnd why, std::string_view what);
  // Returns null if the association has ended.
  [[nodiscard]] Peer* find(const gateway::DatagramPeer& id) const;

  const Needs needs_;
  const DtlsLimits limits_;
  std::vector<std::shared_ptr<const TlsContext>> contexts_;
  DtlsCookies cookies_;
  Table unfinished_;
  Table finished_;
  Agenda agenda_;                                 // Each unfinished handshake has one entry.
  std::vector<gateway::DatagramPeer> unchecked_;  // The latest lists may revoke these peers.
  std::uint64_t last_association_ = 0;
  std::array<std::byte, kDatagramBytesMax> plain_ = {};
};

}  // namespace godwit::net
