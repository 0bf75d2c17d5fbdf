// The parts of one AMQP connection share a Context.
//
// Events of Proton and of the broker only change state. Each turn of the host ends with a round of
// `advance`, in which the parts act on their state, destroy what has ended and name their
// deadlines.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.h"
#include "broker/gateway/amqp/common/counters.h"
#include "broker/gateway/amqp/common/port.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/gateway/amqp/wire/engine.h"
#include "broker/gateway/amqp/wire/sasl.h"
#include "broker/mqtt/text/gateway_names.h"

namespace godwit::amqp {

inline constexpr std::string_view kClientPrefix = mqtt::kAmqpClientPrefix;
inline constexpr std::string_view kKeeperPrefix = mqtt::kAmqpKeeperPrefix;
inline constexpr std::string_view kProvenUserProperty = "godwit-user";  // See front/state/peer.h.

class Uplink;

struct Context {
  const Settings& settings;
  Counters& counters;
  Port& port;
  Engine& engine;
  Instant now;
  std::string client_id;  // The login has this id. Those of passing receivers begin with it.
  std::string certificate_name;
  Credentials credentials = {};                // Each receiver logs in with them again.
  std::string proven_user = certificate_name;  // If it is empty, the claimed user name applies.
  std::string principal = client_id;           // It has mqtt::kPrincipalTerm of the last login.
  Instant deadline = kNever;
  std::map<MqttId, Uplink*> uplinks = {};  // These are open.
  std::uint32_t last_uplink = 0;
  std::size_t former_members = 0;
  std::size_t senders = 0;
  std::size_t unfinished_bytes = 0;
  std::size_t held_bytes = 0;
  bool is_lost = false;  // The socket has ended.

  // Returns whether the time has come. If not, it asks for a round at that time.
  bool is_due(Instant at) {
    if (at > now) {
      deadline = std::min(deadline, at);
    }
    return at <= now;
  }
};

}  // namespace godwit::amqp
