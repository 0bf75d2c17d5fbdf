// SessionStart gives a connection the session that its shard has opened, and sends the CONNACK with
// the granted limits and features (section 3.2).
//
// Thread: the front's. Pure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/long_fanouts.h"
#include "broker/front/state/timers.h"

namespace godwit::front {

class SessionStart {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    SessionTable& sessions;
    Subscriptions& subscriptions;
    SharedSubscriptions& shared;
    Retained& retained;
    const LongFanouts& long_fanouts;
    Lifecycle& lifecycle;
    Timers& timers;
    Wire& wire;
    FrontProbe& probe;
    ClientEvents& events;
  };
  explicit SessionStart(const Needs& needs) : needs_(needs) {}

  // `in_shard` is null for a clean session that no shard knows.
  SessionSlot& make_session(const PendingConnect& connect, std::uint64_t epoch,
                            std::unique_ptr<InShard> in_shard);
  // Adds the subscriptions of a session that its shard resumes, so that QoS 0 messages find it in
  // this front.
  void take_subscriptions(SessionSlot& slot, const std::vector<records::Subscribe::One>& all);
  // Opens the connection and sends the CONNACK.
  void begin(Connection& connection, const PendingConnect& connect, SessionSlot& slot,
             bool session_present, Instant now);

 private:
  // Returns the Response Information, or an empty string if none is to be sent.
  [[nodiscard]] std::string response_information(const PendingConnect& connect) const;
  // Returns false if the CONNACK exceeds the client's Maximum Packet Size.
  [[nodiscard]] bool send_connack(Connection& connection, const PendingConnect& connect,
                                  bool session_present);

  Needs needs_;
  Bytes properties_;  // Scratch buffer of send_connack.
};

}  // namespace godwit::front
