// Handles AUTH packets (section 3.15): the exchange between CONNECT and CONNACK, and
// re-authentication on an open connection (section 4.12). This class does not interpret the
// Authentication Data. It passes the data to the authentication method with the Authenticate
// effect.
//
// A re-authentication that yields a grant renews the login: the front takes grant and end at once,
// and the client hears of its success when the session's shard has them too.
//
// Thread: the front's. Pure.
#pragma once

#include "base/telemetry/log.h"
#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/long_fanouts.h"
#include "broker/front/state/timers.h"

namespace godwit::front {

// A renewal costs a signature and an entry in a log. A connection may ask for so many at once, and
// for one more in each interval. Beyond that it ends with 0x97.
inline constexpr int kRenewalsAtOnceMax = 10;
inline constexpr Duration kRenewalInterval = std::chrono::seconds(1);

class AuthFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    Lifecycle& lifecycle;
    Wire& wire;
    const Log& log;
    Subscriptions& subscriptions;
    Retained& retained;
    LongFanouts& long_fanouts;
    ShardLink& link;
    Timers& timers;
    const Instant& now;  // The time of the current turn.
  };
  AuthFlow(const Needs& needs, MetricSheet& metrics);

  // Sends AUTH before the CONNACK, when the method needs more data from the client.
  void ask_for_more(Connection& connection, access::AuthenticationResult result);
  // Handles a packet before the CONNACK, which must be AUTH or DISCONNECT (MQTT-3.1.2-30).
  void go_on(Connection& connection, const mqtt::Frame& frame);

  // Handles AUTH on an open connection. Meanwhile other packets use the old permissions (E-120).
  void authenticate_again(Connection& connection, const mqtt::Frame& frame);
  // Handles the result of one step of a re-authentication.
  void authenticated_again(Connection& connection, access::AuthenticationResult result);
  // Handles the shard's confirmation of a renewal. The connection may have ended, or be null.
  void stored(Connection* connection);

 private:
  // Gives the session a new grant and end. Returns true if its shard has yet to confirm them.
  [[nodiscard]] bool renew(SessionSlot& slot, const access::AuthenticationResult& result);
  // Sends the AUTH that continues or ends a re-authentication.
  void answer(Connection& connection, mqtt::ReasonCode reason, const Bytes& data);
  // Returns false if the packet exceeds the client's Maximum Packet Size.
  [[nodiscard]] bool send(Connection& connection, mqtt::ReasonCode reason, std::string_view method,
                          const Bytes& data);
  void ask(Connection& connection, access::ExchangeStep step);

  Needs needs_;
  Metric* renewed_;
  Bytes properties_;  // Scratch buffer of `send`.
};

}  // namespace godwit::front
