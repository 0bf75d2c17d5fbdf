#include "broker/config/files/listener_warnings.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/os/user_file.h"
#include "broker/config/address.h"
#include "broker/config/listener_kind.h"
#include "broker/config/sources/origins.h"

namespace godwit::config {
namespace {

void add_listener_warnings(const Config& config, const ListenerKind& kind, std::size_t instance,
                           std::vector<std::string>& warnings) {
  const ListenerConfig& listener = (config.listeners.*kind.list)[instance];
  const auto add = [&](std::string_view key, std::string_view text) {
    warnings.push_back(fmt::format(
        "{}: {}", instance_name(fmt::format("{}.{}", kind.section, key), instance), text));
  };
  if (kind.tls) {
    if (const std::string& file = listener.tls.psk_file;
        !file.empty() && os::readable_by_others(file)) {
      add("psk_file", fmt::format("others can read the keys in {}; chmod 600", file));
    }
    return;
  }
  const auto addresses = parse_bind(listener.bind);
  const bool is_on_network = addresses && !std::ranges::all_of(*addresses, &BindAddress::loopback);
  const bool is_coap = kind.gateway == gateway::GatewayId::kCoap;
  if (!is_on_network) {
    return;
  }
  if (is_coap) {
    add("bind",
        "anybody on the network can read and forge plain CoAP, also its logins; listener.coaps "
        "protects it");
  }
  if (is_coap && !listener.verify_addresses) {
    add("verify_addresses",
        "is false, so forged requests can make the node flood other machines; keep the port away "
        "from the Internet");
  }
  if (kind.gateway == gateway::GatewayId::kAmqp) {
    add("bind", "passwords cross the network in the clear; listener.amqps protects them");
  }
}

}  // namespace

std::vector<std::string> listener_warnings(const Config& config) {
  std::vector<std::string> warnings;
  for (const ListenerKind& kind : kListenerKinds) {
    for (std::size_t instance = 0; instance < (config.listeners.*kind.list).size(); ++instance) {
      add_listener_warnings(config, kind, instance, warnings);
    }
  }
  return warnings;
}

}  // namespace godwit::config
