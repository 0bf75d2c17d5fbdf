// The RateGate judges a CONNECT by the rate of its address, the quota of connections, and the rule
// on flapping. It has no state of its own, so each step of a CONNECT holds a copy.
//
// Thread: the front's. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "broker/front/delivery/throttle.h"

namespace godwit::front {

// MQTT 3 has no code for a limit. Its clients hear that the server is unavailable, and try again.
[[nodiscard]] mqtt::ReasonCode code_of_limit(const Connection& connection, mqtt::ReasonCode reason);

class RateGate {
 public:
  struct Needs {
    const FrontSettings& settings;
    Throttle& throttle;
    const Log& log;
  };
  explicit RateGate(const Needs& needs) : needs_(needs) {}

  struct Refusal {
    mqtt::ReasonCode reason;
    std::string_view explanation;
  };
  [[nodiscard]] std::optional<Refusal> before_login(const Connection& connection,
                                                    Instant now) const;
  // This call may be repeated for a connection.
  [[nodiscard]] std::optional<Refusal> after_login(Connection& connection,
                                                   const PendingConnect& connect,
                                                   Instant now) const;
  // Only a connection that gets its session counts as a flap. So neither a stranger nor an outage
  // of the broker gets a client banned.
  void connected(const Connection& connection, const PendingConnect& connect, Instant now) const;

 private:
  // Returns nothing for a client that is never banned.
  [[nodiscard]] std::optional<std::uint64_t> flap_key_of(const Connection& connection,
                                                         const PendingConnect& connect) const;
  [[nodiscard]] bool is_banned(const Connection& connection, const PendingConnect& connect,
                               Instant now) const;

  Needs needs_;
};

}  // namespace godwit::front
