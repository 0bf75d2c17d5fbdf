#include "broker/node/listeners/io_settings.h"

#include <algorithm>

#include "base/os/clocks.h"
#include "broker/front/common/rates/rate_ledger.h"
#include "broker/front/common/writes/retained_writes.h"
#include "broker/node/listeners/gateway_settings.h"
#include "broker/node/listeners/listeners.h"

namespace godwit::node {

routing::ShareStrategy strategy_of(config::SharedSubscriptions shared) {
  switch (shared) {
    case config::SharedSubscriptions::kHashTopic:
      return routing::ShareStrategy::kHashTopic;
    case config::SharedSubscriptions::kHashClient:
      return routing::ShareStrategy::kHashClient;
    case config::SharedSubscriptions::kRoundRobin:
    case config::SharedSubscriptions::kLocalFirst:
    case config::SharedSubscriptions::kOff:
      break;
  }
  return routing::ShareStrategy::kRoundRobin;
}

front::FrontSettings front_settings(const config::Config& config, const HashKey& key) {
  front::FrontSettings settings;
  settings.thread_count = config.io_threads;
  settings.hash_key = key;
  settings.limits = config.limits.session;
  settings.offers = {
      .shared_subscriptions = config.mqtt.shared_subscriptions != config::SharedSubscriptions::kOff,
      .queue_prefix = config.mqtt.queue_prefix,
      .retained_messages = config.mqtt.retained_messages,
      .maximum_qos = static_cast<mqtt::Qos>(config.mqtt.maximum_qos),
      .response_information = config.mqtt.response_information,
      .server_reference = config.mqtt.server_reference,
      .server_has_moved = config.mqtt.server_has_moved};
  settings.gateway_prefixes = gateway_prefixes(config.listeners);
  settings.tls_rules = tls_rules(config.listeners);
  settings.share_strategy = strategy_of(config.mqtt.shared_subscriptions);
  settings.shares_local_first =
      config.mqtt.shared_subscriptions == config::SharedSubscriptions::kLocalFirst;
  settings.retained = config.limits.retained;
  settings.queue_rules = config.queues;
  settings.group_rules = config.groups;
  settings.stamps = config.stamps;
  settings.rates = front::RatePlan::make(config.rates, config.flapping);
  settings.rate_ledger = std::make_shared<front::RateLedger>();
  settings.listener_names = config::listener_names(config.listeners);
  settings.client_events = config.mqtt.client_events;
  settings.delayed = config.delayed;
  settings.history_readers_max = config.limits.history_readers_max;
  settings.milliseconds_since_1970 = [] { return os::SystemWallClock().milliseconds_since_1970(); };
  settings.beat = {
      config.beat, std::chrono::milliseconds(config.beat_milliseconds),
      os::SystemWallClock().now().time_since_epoch() - os::BootClock().now().time_since_epoch()};
  settings.memory_budget_bytes = config.limits.memory_budget_bytes;
  if (config.io_threads > 1) {
    settings.memory_use = std::make_shared<front::MemoryUse>(config.io_threads);
    settings.retained_writes = std::make_shared<front::RetainedWrites>();
  }
  return settings;
}

net::IoThreadSettings thread_settings(const config::Config& config) {
  net::IoThreadSettings settings;
  settings.listener_names = listener_kinds(config.listeners);
  for (const config::Durability durability : listener_durabilities(config.listeners)) {
    settings.answered_early.push_back(durability == config::Durability::kMemory);
  }
  const std::uint16_t first =
      net::first_thread_for_clients(config.io_threads, config.shard_threads);
  const std::size_t for_clients = std::size_t{config.io_threads} - first;
  settings.handshakes = {
      .deadline = config.limits.handshake_deadline,
      .unfinished_max = std::max<std::size_t>(1, config.limits.handshakes_max / for_clients)};
  settings.gateways = gateway_settings(config);
  settings.dtls = {config.coap.dtls_peers_max, settings.handshakes.unfinished_max};
  settings.close_grace = config.limits.close_grace;
  settings.drain_deadline = std::chrono::seconds(config.drain_seconds) - spreading_time(config);
  return settings;
}

}  // namespace godwit::node
