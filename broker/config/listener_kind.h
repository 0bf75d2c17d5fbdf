// This table lists the kinds of listeners: their names, and the parts of ListenerConfig that
// apply to each kind. Code that treats all listeners alike loops over this table.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "broker/config/config.h"
#include "broker/gateway/gateway.h"

namespace godwit::config {

struct ListenerKind {
  std::string_view name;     // In the log and in metrics: "tcp".
  std::string_view section;  // In the configuration: "listener.tcp".
  std::string_view default_bind;
  bool tls;        // ListenerConfig::tls applies.
  bool websocket;  // ListenerConfig::websocket applies.
  std::vector<ListenerConfig> ListenersConfig::* list;
  gateway::GatewayId gateway = {};

  [[nodiscard]] constexpr bool uses_udp() const { return gateway == gateway::GatewayId::kCoap; }
};

inline constexpr std::array kListenerKinds = {
    ListenerKind{.name = "tcp",
                 .section = "listener.tcp",
                 .default_bind = "localhost:1883",
                 .tls = false,
                 .websocket = false,
                 .list = &ListenersConfig::tcp},
    ListenerKind{.name = "tls",
                 .section = "listener.tls",
                 .default_bind = "localhost:8883",
                 .tls = true,
                 .websocket = false,
                 .list = &ListenersConfig::tls},
    ListenerKind{.name = "ws",
                 .section = "listener.ws",
                 .default_bind = "localhost:8083",
                 .tls = false,
                 .websocket = true,
                 .list = &ListenersConfig::ws},
    ListenerKind{.name = "wss",
                 .section = "listener.wss",
                 .default_bind = "localhost:8084",
                 .tls = true,
                 .websocket = true,
                 .list = &ListenersConfig::wss},
    // The log calls the listener of `http.bind` "http".
    ListenerKind{.name = "http_door",
                 .section = "listener.http",
                 .default_bind = "localhost:8080",
                 .tls = false,
                 .websocket = false,
                 .list = &ListenersConfig::http,
                 .gateway = gateway::GatewayId::kHttp},
    ListenerKind{.name = "https_door",
                 .section = "listener.https",
                 .default_bind = "localhost:8443",
                 .tls = true,
                 .websocket = false,
                 .list = &ListenersConfig::https,
                 .gateway = gateway::GatewayId::kHttp},
    ListenerKind{.name = "coap",
                 .section = "listener.coap",
                 .default_bind = "localhost:5683",
                 .tls = false,
                 .websocket = false,
                 .list = &ListenersConfig::coap,
                 .gateway = gateway::GatewayId::kCoap},
    ListenerKind{.name = "coaps",
                 .section = "listener.coaps",
                 .default_bind = "localhost:5684",
                 .tls = true,
                 .websocket = false,
                 .list = &ListenersConfig::coaps,
                 .gateway = gateway::GatewayId::kCoap},
    ListenerKind{.name = "amqp",
                 .section = "listener.amqp",
                 .default_bind = "localhost:5672",
                 .tls = false,
                 .websocket = false,
                 .list = &ListenersConfig::amqp,
                 .gateway = gateway::GatewayId::kAmqp},
    ListenerKind{.name = "amqps",
                 .section = "listener.amqps",
                 .default_bind = "localhost:5671",
                 .tls = true,
                 .websocket = false,
                 .list = &ListenersConfig::amqps,
                 .gateway = gateway::GatewayId::kAmqp},
};

// Returns the name of each listener, by its number. One without a name has that of its section,
// such as "tls". Several listeners may have the same name.
[[nodiscard]] inline std::vector<std::string> listener_names(const ListenersConfig& listeners) {
  std::vector<std::string> names;
  for (const ListenerKind& kind : kListenerKinds) {
    for (const ListenerConfig& listener : listeners.*kind.list) {
      names.emplace_back(listener.name.empty() ? kind.section.substr(kind.section.find('.') + 1)
                                               : std::string_view(listener.name));
    }
  }
  return names;
}

}  // namespace godwit::config
