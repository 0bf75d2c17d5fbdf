// A Remote says how to reach the other broker. Each attempt makes one. Thread: the connector's.
#pragma once

#include "broker/client/settings.h"
#include "broker/connector/port.h"
#include "broker/net/client/client_layers.h"
#include "broker/net/client/client_socket.h"

namespace godwit::bridge {

struct Remote {
  [[nodiscard]] static Result<Remote, outbound::Fault> from(
      const connector::Definition& definition, const outbound::Credentials& credentials,
      const connector::Port& port);

  // The result passes client::check.
  [[nodiscard]] client::ClientSettings settings_for(mqtt::ProtocolVersion version) const;

  const connector::Definition& definition;
  net::ServerAddress address;
  net::ClientLayers layers;
  client::ClientSettings settings;  // These are for 5.0.
};

}  // namespace godwit::bridge
