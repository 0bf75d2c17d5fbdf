// Accepts client connections on one address and hands them to the I/O threads.
//
// A connection over the limit is accepted and closed, so that its client notices at once. Accepting
// pauses when the process has no descriptors or the chosen thread's mailbox is full; new
// connections then wait in the kernel's backlog.
//
// Owner: the application. It destroys the listener after stopping the service thread and before
// destroying that thread. Thread: the owner's for open, start and close; the rest happens on the
// service thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/result.h"
#include "base/telemetry/log.h"
#include "broker/net/accept/distributor.h"
#include "broker/net/accept/service_thread.h"
#include "broker/net/layers/server_layers.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/listen_error.h"
#include "broker/net/sockets/owned_socket.h"

namespace godwit::net {

struct ListenerSettings {
  std::uint16_t number = 0;  // Index into IoThreadSettings::listener_names.
  std::string ip;            // Numeric IPv4 or IPv6 address.
  std::uint16_t port = 0;    // 0 means any free port.
  ServerLayers layers;
  gateway::GatewayId gateway = {};
};

class Listener {
 public:
  // These objects outlive the listener. The listeners of a process share the probe.
  struct Needs {
    ServiceThread& service;
    ConnectionLimit& limit;
    Distributor& distributor;
    ListenerProbe& probe;
    const Log& log;
  };
  // Binds and listens. From then on clients may connect, and they wait until `start`.
  [[nodiscard]] static Result<std::unique_ptr<Listener>, ListenError> open(
      const ListenerSettings& settings, const Needs& needs);
  ~Listener();

  // Returns the listening address with the actual port: "127.0.0.1:1883".
  [[nodiscard]] const std::string& address() const;
  [[nodiscard]] std::uint16_t port() const;

  // Sets the TLS context for new connections; open connections keep their context. Call it only
  // while the listener runs.
  void set_tls(std::shared_ptr<const TlsContext> tls);

  // Begins to accept.
  void start();
  // Stops accepting; the kernel then refuses new clients.
  void close();

 private:
  struct Parts;
  explicit Listener(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

}  // namespace godwit::net
