#include "broker/node/listeners/amqp_supervisor.h"

#include <algorithm>

#include "broker/gateway/relay/child/host.h"
#include "broker/gateway/relay/relay.h"
#include "broker/node/listeners/gateway_settings.h"

namespace godwit::node {
namespace {

// The pause before a restart doubles, until a process has lived for the longest pause.
constexpr Duration kRestartPauseMin = std::chrono::milliseconds(100);
constexpr Duration kRestartPauseMax = std::chrono::seconds(5);

child::Options child_options(const config::Config& config) {
  return {.translator = {.links_max = config.amqp.links_max,
                         .idle_timeout_seconds = config.amqp.idle_timeout_seconds,
                         .session_expiry_seconds = config.amqp.session_expiry_seconds,
                         .rejected_topic = config.amqp.rejected_topic,
                         .codec = config.limits.session.codec,
                         .client_id_bytes_max = config.limits.session.client_id_bytes_max,
                         .queues_max = config.amqp.queues_max,
                         .senders_create_queues = config.amqp.senders_create_queues,
                         .release_refused = config.amqp.release_refused},
          .memory_bytes_max = config.amqp.memory_bytes_max};
}

}  // namespace

void AmqpSupervisor::add_relay(gateway::GatewaySettings& gateways) {
  const auto kill = [this](std::string_view pair) {
    needs_.service.post([this, its = std::string(pair)] {
      if (process_ != nullptr && its == address()) {
        process_->kill();
      }
    });
  };
  const config::AmqpConfig& options = needs_.config.amqp;
  // The translator keeps this many MQTT connections open, and as many may be closing.
  const std::size_t open_max = 2 * std::size_t{options.links_max} + 2;
  gateways.makers[gateway::GatewayId::kAmqp] =
      relay::relay_with({.home = amqp_thread(needs_.config),
                         .peers_max = options.connections_max,
                         .channels_max = 2 * open_max,
                         .held_bytes_max = options.memory_bytes_max,
                         .child_metrics = child::metric_names(),
                         .log = needs_.log,
                         .child_is_over = kill});
}

void AmqpSupervisor::start(std::span<net::IoMailbox* const> mailboxes, Problems& problems) {
  const config::ListenersConfig& listeners = needs_.config.listeners;
  if (!problems.empty() || (listeners.amqp.empty() && listeners.amqps.empty())) {
    return;
  }
  Result<void> started = spawn();
  if (started) {
    started = process_->wait_until_ready(relay::Limits::kStart);
  }
  if (!started) {
    problems.push_back(
        {"the process for the AMQP listeners does not start: " + started.error().text});
    return;
  }
  home_ = mailboxes[amqp_thread(needs_.config).value()];
  hand_over();
  needs_.service.every(kRestartPauseMin, [this] { look(); });
}

Result<void> AmqpSupervisor::spawn() {
  started_at_ = needs_.clock.now();
  auto started = child::Process::start(child_options(needs_.config), needs_.environment);
  if (!started) {
    return fail(std::move(started.error()));
  }
  process_ = *std::move(started);
  return {};
}

void AmqpSupervisor::hand_over() {
  home_->post_always(net::NewSocket{.socket = net::OwnedSocket(process_->take_pair(), nullptr),
                                    .address = address(),
                                    .stream = nullptr,
                                    .gateway = gateway::GatewayId::kAmqp});
  needs_.log.info("amqp_process_started", {{"pid", std::to_string(process_->pid())}});
}

void AmqpSupervisor::look() {
  if (is_stopping_) {
    return;
  }
  if (process_ != nullptr) {
    if (const std::optional<std::string>& ending = process_->ending()) {
      needs_.log.warn("amqp_process_ended",
                      {{"pid", std::to_string(process_->pid())},
                       {"with", *ending},
                       {"detail", "its connections are closed, and the node starts another"}});
      process_ = nullptr;
      pause();
    }
  } else if (needs_.clock.now() >= next_start_) {
    if (const auto started = spawn()) {
      hand_over();
    } else {
      needs_.log.error("amqp_process_not_started", {{"what", started.error().text}});
      pause();
    }
  }
}

void AmqpSupervisor::pause() {
  const Instant now = needs_.clock.now();
  pause_ = now - started_at_ >= kRestartPauseMax
               ? kRestartPauseMin
               : std::clamp(2 * pause_, kRestartPauseMin, kRestartPauseMax);
  next_start_ = now + pause_;
}

std::string AmqpSupervisor::address() const {
  return std::string(relay::kChildAddress) + std::to_string(process_->pid());
}

}  // namespace godwit::node
