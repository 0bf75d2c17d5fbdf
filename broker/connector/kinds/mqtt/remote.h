// A Remote says how to reach the other broker. Each attempt makes one. Thread: the connector's.
#pragma once

#include "broker/client/settings.h"
#include "broker/connector/port.h"
#include "broker/connector/routes.h"
#include "broker/net/client/client_layers.h"
#include "broker/net/client/client_socket.h"

namespace godwit::bridge {

// The second is 3.1.1 with the bit by which Mosquitto knows a bridge.
enum class Dialect : std::uint8_t { kMqtt5, kBridge, kMqtt311 };

[[nodiscard]] constexpr mqtt::ProtocolVersion version_of(Dialect dialect) {
  return dialect == Dialect::kMqtt5 ? mqtt::ProtocolVersion::k5_0 : mqtt::ProtocolVersion::k3_1_1;
}

struct Remote {
  [[nodiscard]] static Result<Remote, outbound::Fault> from(
      const connector::Definition& definition, const outbound::Credentials& credentials,
      const connector::Port& port);

  // The result passes client::check.
  [[nodiscard]] client::ClientSettings settings_for(Dialect dialect) const;

  const connector::Definition& definition;
  connector::Routes routes;
  net::ServerAddress address;
  net::ClientLayers layers;
  client::ClientSettings settings;  // These are for 5.0.
};

}  // namespace godwit::bridge
