#include "broker/connector/kinds/mqtt/remote.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/client/send_window.h"
#include "broker/connector/kinds/mqtt/via.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/outbound/reader/files.h"
#include "broker/outbound/url.h"

namespace godwit::bridge {
namespace {

using connector::Definition;
using outbound::Fault;

client::ClientSettings settings_without_login(const Definition& definition,
                                              const connector::Port& port) {
  client::ClientSettings settings;
  settings.client_id = definition.client_id.empty()
                           ? fmt::format("godwit-{}-{}", port.cluster_name(), definition.name)
                           : definition.client_id;
  if (port.is_trial()) {
    settings.client_id += ".test";  // No connector has a dot in its name.
  } else if (!connector::Routes(definition).in().empty() && !definition.clean_session) {
    settings.clean_start = false;
    settings.session_expiry_seconds = definition.session_expiry_seconds;
  }
  settings.adopts_session = true;
  settings.acknowledges_late = true;
  settings.connects_once = true;
  settings.keep_alive_seconds = definition.keep_alive_seconds;
  settings.user_properties = {{std::string(mqtt::kViaProperty), std::string(port.cluster_name())}};
  // No Maximum Packet Size is announced, because a broker discards what is larger (MQTT-3.1.2-25).
  settings.limits.in_flight_max = std::min(definition.in_flight_max, client::kInFlightCeiling);
  settings.limits.receive_maximum = settings.limits.in_flight_max;
  // Mosquitto 2.0.11 exceeds our Receive Maximum with a backlog, and forwards invalid properties.
  settings.limits.tolerates_excess = true;
  settings.limits.connack_timeout = std::chrono::seconds(definition.timeout_seconds);
  settings.limits.pingresp_timeout = settings.limits.connack_timeout;
  return settings;
}

}  // namespace

Result<Remote, Fault> Remote::from(const Definition& definition,
                                   const outbound::Credentials& credentials,
                                   const connector::Port& port) {
  const auto url = outbound::parse_url(definition.url);
  if (!url) {
    return fail(Fault{"the url " + url.error().text, true});
  }
  Remote remote{.definition = definition,
                .routes = connector::Routes(definition),
                .address = {url->endpoint.host, url->endpoint.port},
                .layers = {},
                .settings = settings_without_login(definition, port)};
  if (url->scheme == "mqtts" || url->scheme == "wss") {
    auto tls = reader::context_of(credentials.tls, url->endpoint.host, definition.alpn,
                                  definition.check_host_name);
    if (!tls) {
      return fail(tls.error());
    }
    remote.layers.tls = *std::move(tls);
  }
  if (url->scheme.starts_with("ws")) {
    remote.layers.websocket =
        net::WebSocketTarget{url->endpoint.text(), url->path.empty() ? "/mqtt" : url->path};
  }
  if (const std::string& user = url->user.empty() ? definition.user : url->user; !user.empty()) {
    remote.settings.user_name = user;
  }
  if (!definition.password_file.empty()) {
    remote.settings.password = credentials.password;
  }
  if (const auto checked = client::check(remote.settings); !checked) {
    return fail(Fault{checked.error().text, true});
  }
  return remote;
}

client::ClientSettings Remote::settings_for(Dialect dialect) const {
  client::ClientSettings fitting = settings;
  fitting.version = version_of(dialect);
  fitting.is_bridge = dialect == Dialect::kBridge;
  if (dialect != Dialect::kMqtt5) {
    fitting.clean_start = std::exchange(fitting.session_expiry_seconds, 0) == 0;
    fitting.user_properties.clear();
    if (fitting.password && !fitting.user_name) {
      fitting.user_name.emplace();  // 3.1.1: MQTT-3.1.2-22
    }
  }
  return fitting;
}

}  // namespace godwit::bridge
