// Datagrams connects the UDP sockets of an I/O thread with its DatagramGateway:
//
//   UdpSocket ─► [DtlsServer] ─► gateway ─► [DtlsServer] ─► SendQueue ─► UdpSocket
//
// Nothing leaves before `flush`, so the thread decides that no answer overtakes its mail.
//
// Owner and thread: the I/O thread. A thread without UDP sockets has none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/gateway/datagram_gateway.h"
#include "broker/net/datagrams/datagram_setup.h"
#include "broker/net/datagrams/send_queue.h"
#include "broker/net/sockets/poller.h"

namespace godwit::net {

class DtlsServer;

class Datagrams final : public gateway::DatagramPort {
 public:
  // A turn reads a socket at most this often, for UdpSocket::kBatchMax datagrams each time.
  static constexpr std::size_t kReadsMax = 8;

  struct Needs {
    gateway::DatagramGateway& gateway;
    Poller& poller;
    const Clock& clock;
    DatagramProbe& probe;
    const Log& log;
  };
  Datagrams(const Needs& needs, const DtlsLimits& limits, DatagramSetup setup);
  ~Datagrams() override;

  // Says whether a key of the poller is that of a UDP socket.
  [[nodiscard]] static bool has_key(std::uint32_t key) { return key - kFirstKey <= UINT16_MAX; }

  // These three functions call the gateway, which must know the time.
  void set_contexts(const std::vector<std::shared_ptr<const TlsContext>>& by_listener);
  void read(std::uint32_t key, Instant now);
  // Takes one step even without time, so that handshakes over TCP cannot starve those of DTLS.
  void shake_hands(Instant now, Duration time_left);

  void flush(Instant now);
  [[nodiscard]] bool has_output() const { return !queue_.empty(); }
  [[nodiscard]] Instant next_deadline() const;
  // Ends all calls of the gateway, which may still send.
  void stop();
  // Closes the DTLS associations, and sends as much as the sockets take.
  void finish();

  void send(const gateway::DatagramPeer& peer, ByteView datagram) override;
  [[nodiscard]] gateway::DatagramPeerFacts facts_of(
      const gateway::DatagramPeer& peer) const override;

 private:
  static constexpr std::uint32_t kFirstKey = 0xF000'0000;
  // A full socket is tried again after this time.
  static constexpr Duration kBlockedWait = std::chrono::milliseconds(1);

  const Needs needs_;
  const std::vector<UdpListener> listeners_;  // DatagramPeer::socket is the index.
  SendQueue queue_;
  const std::unique_ptr<DtlsServer> dtls_;
  Instant flush_at_ = Instant::min();
  bool is_stopped_ = false;
};

}  // namespace godwit::net
