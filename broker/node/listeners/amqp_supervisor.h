// The AmqpSupervisor keeps one AMQP process running if the node has an AMQP listener. The relay
// (broker/gateway/relay) talks to that process, and says when it has to go.
//
// Thread: the main thread makes the public calls, and the service thread the others. The supervisor
// is destroyed after the service thread has stopped.
#pragma once

#include <atomic>
#include <memory>
#include <span>
#include <string>

#include "base/telemetry/log.h"
#include "broker/config/config.h"
#include "broker/gateway/gateways.h"
#include "broker/gateway/relay/child/process.h"
#include "broker/net/accept/service_thread.h"
#include "broker/net/io/io_mail.h"

namespace godwit::node {

class AmqpSupervisor {
 public:
  struct Needs {
    const config::Config& config;
    std::span<const std::string> environment;
    net::ServiceThread& service;
    const Clock& clock;
    const Log& log;
  };
  explicit AmqpSupervisor(const Needs& needs) : needs_(needs) {}

  void add_relay(gateway::GatewaySettings& gateways);
  // Starts the first process, and waits until it is in its sandbox. Call it before the service
  // thread starts.
  void start(std::span<net::IoMailbox* const> mailboxes, Problems& problems);
  // Starts no further process. The present one still says goodbye to its clients.
  void stop() { is_stopping_ = true; }

 private:
  [[nodiscard]] Result<void> spawn();
  void hand_over();
  void look();
  void pause();
  [[nodiscard]] std::string address() const;

  const Needs needs_;
  net::IoMailbox* home_ = nullptr;
  std::unique_ptr<child::Process> process_;
  Instant started_at_;
  Instant next_start_;
  Duration pause_ = {};
  std::atomic<bool> is_stopping_ = false;
};

}  // namespace godwit::node
