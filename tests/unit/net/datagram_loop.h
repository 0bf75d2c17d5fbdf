// DatagramLoop is a BrokerLoop whose first thread has one UDP socket, and a gateway that echoes.
#pragma once

#include <arpa/inet.h>
#include <netdb.h>
#include <sys/socket.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "tests/unit/net/broker_loop.h"

namespace godwit::net::test {

struct EchoNotes {
  gateway::DatagramPort* port = nullptr;
  std::vector<gateway::DatagramPeer> senders;
  std::vector<gateway::DatagramPeer> lost;
};

class EchoGateway final : public gateway::DatagramGateway {
 public:
  explicit EchoGateway(EchoNotes& notes) : notes_(notes) {}

  void attach(gateway::DatagramPort& port) override { notes_.port = port_ = &port; }
  void receive(const gateway::DatagramPeer& peer, ByteView datagram) override {
    notes_.senders.push_back(peer);
    port_->send(peer, datagram);
  }
  void lost(const gateway::DatagramPeer& peer) override { notes_.lost.push_back(peer); }
  void advance() override {}
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  void stop() override { port_->send(notes_.senders.back(), as_bytes("bye")); }

 private:
  EchoNotes& notes_;
  gateway::DatagramPort* port_ = nullptr;
};

class DatagramLoop : public EchoNotes, public BrokerLoop {
 public:
  explicit DatagramLoop(const std::string& ip = "127.0.0.1", const LoopOptions& options = {},
                        const std::shared_ptr<const TlsContext>& context = nullptr)
      : BrokerLoop(with_echo(options, *this)) {
    DatagramSetup setup{{}, {context}};
    setup.listeners.push_back({UdpSocket::open(ip, 0).value()});
    const std::string& address = setup.listeners.front().socket->address();
    service = address.substr(address.rfind(':') + 1);
    thread(0).mailbox().post_always(std::move(setup));
    CHECK(run_until([this] { return port != nullptr; }));
  }

  [[nodiscard]] bool counts(std::string_view name, std::string_view label, std::int64_t count) {
    return run_until([&] { return metric(name, label) == count; });
  }
  [[nodiscard]] bool drops(std::string_view reason, std::int64_t count) {
    return counts("godwit_udp_dropped_total", reason, count);
  }

  std::string service;  // This is the number of the UDP port.

 private:
  static LoopOptions with_echo(LoopOptions options, EchoNotes& notes) {
    options.gateways.makers[gateway::GatewayId::kCoap] = [&notes](auto&, auto&) {
      return std::make_unique<EchoGateway>(notes);
    };
    return options;
  }
};

// The socket is connected, so it hears only the address that it has asked.
class UdpDevice {
 public:
  explicit UdpDevice(DatagramLoop& its_loop, const char* ip = "127.0.0.1") : loop(its_loop) {
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST;
    addrinfo* found = nullptr;
    CHECK(getaddrinfo(ip, loop.service.c_str(), &hints, &found) == 0);
    socket_ = os::Descriptor(::socket(found->ai_family, SOCK_DGRAM | SOCK_NONBLOCK, 0));
    const int yes = 1;
    setsockopt(socket_.get(), SOL_SOCKET, SO_BROADCAST, &yes, sizeof(yes));
    CHECK(::connect(socket_.get(), found->ai_addr, found->ai_addrlen) == 0);
    freeaddrinfo(found);
  }

  void send(std::string_view bytes) {
    CHECK(::send(socket_.get(), bytes.data(), bytes.size(), 0) >= 0);
  }
  std::optional<std::string> poll() {
    std::string bytes(2 * kDatagramBytesMax, '\0');
    const ssize_t size = recv(socket_.get(), bytes.data(), bytes.size(), 0);
    return size < 0 ? std::nullopt : std::optional(bytes.substr(0, static_cast<std::size_t>(size)));
  }
  // Runs turns until a datagram arrives. The result is empty if none does.
  std::string receive() {
    std::optional<std::string> bytes;
    return loop.run_until([&] { return bytes || (bytes = poll()); }) ? *bytes : "";
  }

  DatagramLoop& loop;

 private:
  os::Descriptor socket_;
};

}  // namespace godwit::net::test
