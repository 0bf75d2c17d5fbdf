// The client ids of the gateways, which rules, fronts and shards know too.
#pragma once

#include <cstddef>
#include <string_view>

#include "broker/mqtt/text/tenant_names.h"

namespace godwit::mqtt {

inline constexpr std::string_view kHttpClientPrefix = "$http/";
inline constexpr std::string_view kCoapClientPrefix = "$coap/";
inline constexpr std::string_view kAmqpClientPrefix = "$amqp/";
// Such a session keeps its groups alive, and gets no messages (docs/adr/0068-keepers-of-groups.md).
inline constexpr std::string_view kAmqpKeeperPrefix = "$amqp/$kept/";

// These functions also take the stored id of a tenant's client.
[[nodiscard]] constexpr bool is_of_keeper(std::string_view client_id) {
  return own_client_id(client_id).starts_with(kAmqpKeeperPrefix);
}
[[nodiscard]] constexpr bool is_of_gateway(std::string_view client_id) {
  client_id = own_client_id(client_id);
  return client_id.starts_with('$') &&
         (client_id.starts_with(kHttpClientPrefix) || client_id.starts_with(kCoapClientPrefix) ||
          client_id.starts_with(kAmqpClientPrefix));
}

// An Idempotency-Key has the session $http/USER/key.HASH. No queue has a dot in its name.
inline constexpr std::string_view kHttpKeyPrefix = "key.";

[[nodiscard]] constexpr bool is_of_http_key(std::string_view client_id) {
  constexpr std::size_t kHashDigits = 32;
  if (!own_client_id(client_id).starts_with(kHttpClientPrefix)) {
    return false;
  }
  const std::string_view name = client_id.substr(client_id.rfind('/') + 1);
  return name.starts_with(kHttpKeyPrefix) && name.size() == kHttpKeyPrefix.size() + kHashDigits;
}

}  // namespace godwit::mqtt
