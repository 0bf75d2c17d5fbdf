// Handles AUTH packets (section 3.15): the exchange between CONNECT and CONNACK, and
// re-authentication on an open connection (section 4.12). This class does not interpret the
// Authentication Data. It passes the data to the authentication method with the Authenticate
// effect.
//
// Thread: the front's. Pure.
#pragma once

#include "base/telemetry/log.h"
#include "broker/front/connections/lifecycle.h"

namespace godwit::front {

class AuthFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    Lifecycle& lifecycle;
    Wire& wire;
    const Log& log;
  };
  explicit AuthFlow(const Needs& needs) : needs_(needs) {}

  // Sends AUTH before the CONNACK, when the method needs more data from the client.
  void ask_for_more(Connection& connection, access::AuthenticationResult result);
  // Handles a packet before the CONNACK, which must be AUTH or DISCONNECT (MQTT-3.1.2-30).
  void go_on(Connection& connection, const mqtt::Frame& frame);

  // Handles AUTH on an open connection. Meanwhile other packets use the old permissions (E-120).
  void authenticate_again(Connection& connection, const mqtt::Frame& frame);
  // Handles the result of one step of a re-authentication.
  void authenticated_again(Connection& connection, access::AuthenticationResult result);

 private:
  // Returns false if the packet exceeds the client's Maximum Packet Size.
  [[nodiscard]] bool send(Connection& connection, mqtt::ReasonCode reason, std::string_view method,
                          const Bytes& data);
  void ask(Connection& connection, access::ExchangeStep step);

  Needs needs_;
  Bytes properties_;  // Scratch buffer of `send`.
};

}  // namespace godwit::front
