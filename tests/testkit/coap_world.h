// Runs the CoAP server on a real front with real shards, in one thread and with a manual clock. It
// does the work of broker/net, and keeps the datagrams that the server sends.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "broker/gateway/coap/server.h"
#include "broker/gateway/datagram_gateway.h"
#include "tests/testkit/front_world.h"
#include "tests/testkit/world_shards.h"

namespace godwit::testkit {

struct CoapOptions {
  coap::Settings coap = {};
  std::shared_ptr<const access::Policy> policy = access::Policy::allow_all();
  std::size_t memory_budget_bytes = std::size_t{256} << 20U;
  bool allows_anonymous = true;
};

// A peer is named by its port. From kFirstSecure on, it has DTLS and is the user "lamp".
class CoapWorld final : private gateway::DatagramPort {
 public:
  static constexpr std::uint16_t kFirstSecure = 100;

  explicit CoapWorld(const CoapOptions& options = {});

  // Only `settle` and `pass` run turns.
  void receive(std::uint16_t port, ByteView datagram) { server().receive(peer_at(port), datagram); }
  void lose(std::uint16_t port) { server().lost(peer_at(port)); }
  void stop() { gateways_.stop(now_); }
  void jump(Duration time) { now_ += time; }
  void settle();
  void pass(Duration time);

  // Returns the sum over all labels.
  [[nodiscard]] std::int64_t metric(std::string_view name) const;

  std::map<std::uint16_t, std::deque<Bytes>> sent;
  bool holds_shards = false;

 private:
  [[nodiscard]] static gateway::DatagramPeer peer_at(std::uint16_t port);
  [[nodiscard]] gateway::DatagramGateway& server();
  [[nodiscard]] Instant next_deadline() const;
  void run_turn();
  void carry_out(front::Effect& effect, front::Turn& turn);

  void send(const gateway::DatagramPeer& peer, ByteView datagram) override;
  [[nodiscard]] gateway::DatagramPeerFacts facts_of(
      const gateway::DatagramPeer& peer) const override;

  const bool allows_anonymous_;
  Instant now_{std::chrono::hours(1)};
  CountingRandom random_;
  MetricSheet metrics_;
  struct : QuietLogSink {
    [[nodiscard]] LogLevel level() const override { return LogLevel::kWarn; }
  } log_sink_;
  WorldShards shards_{nullptr, 1, now_};
  front::Front front_;
  gateway::Gateways gateways_;
};

}  // namespace godwit::testkit
