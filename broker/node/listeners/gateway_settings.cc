#include "broker/node/listeners/gateway_settings.h"

#include <algorithm>

#include "broker/access/crypto/kernel_random.h"
#include "broker/config/listener_kind.h"
#include "broker/gateway/coap/server.h"
#include "broker/gateway/http/door.h"
#include "broker/net/accept/placement.h"
#include "broker/node/listeners/listeners.h"

namespace godwit::node {
namespace {

coap::Settings coap_settings(const config::Config& config) {
  coap::Settings settings{
      .key = crypto::make_hash_key(),
      .devices_max = config.coap.devices_max,
      .ack_timeout = std::chrono::milliseconds(config.coap.ack_timeout_milliseconds),
      .ping_after = std::chrono::seconds(config.coap.ping_seconds),
      .session_expiry_seconds = config.coap.session_expiry_seconds};
  std::uint16_t number = 0;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    for (const config::ListenerConfig& listener : config.listeners.*kind.list) {
      if (!listener.verify_addresses) {
        settings.trusting_listeners.push_back(number);
      }
      ++number;
    }
  }
  return settings;
}

}  // namespace

gateway::GatewaySettings gateway_settings(const config::Config& config) {
  gateway::GatewaySettings settings;
  settings.makers[gateway::GatewayId::kHttp] = door::door_with(
      {door_origins(config.listeners), config.profile == config::Profile::kDevelopment,
       config.access.has_authenticators_for_clients()});
  if (!config.listeners.coap.empty() || !config.listeners.coaps.empty()) {
    settings.makers[gateway::GatewayId::kCoap] = coap::server_with(coap_settings(config));
  }
  settings.clients.id_key = crypto::make_hash_key();
  settings.clients.first_home =
      net::first_thread_for_clients(config.io_threads, config.shard_threads);
  return settings;
}

std::vector<std::string_view> gateway_prefixes(const config::ListenersConfig& config) {
  std::vector<std::string_view> prefixes;
  if (!config.http.empty() || !config.https.empty()) {
    prefixes.push_back(front::kHttpClientPrefix);
  }
  if (!config.coap.empty() || !config.coaps.empty()) {
    prefixes.push_back(front::kCoapClientPrefix);
  }
  if (!config.amqp.empty() || !config.amqps.empty()) {
    prefixes.push_back(front::kAmqpClientPrefix);
  }
  return prefixes;
}

ThreadIndex coap_thread(const config::Config& config) {
  return ThreadIndex(static_cast<std::uint16_t>(config.io_threads - 1));
}

ThreadIndex amqp_thread(const config::Config& config) {
  const int first = net::first_thread_for_clients(config.io_threads, config.shard_threads);
  return ThreadIndex(static_cast<std::uint16_t>(std::max(first, config.io_threads - 2)));
}

}  // namespace godwit::node
