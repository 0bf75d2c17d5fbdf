// Handles CONNECT from decoding to the CONNACK (sections 3.1 and 3.2). The order of the steps keeps
// refused clients from having any effect: parse, authenticate, authorize the will, look up the
// owner of the client id, wait for admission, check the session's principal, take over. If the
// existing session belongs to this front and not to a shard, the last two steps come before
// admission.
//
// Most steps wait for a reply, and authentication may wait several times (connections/auth_flow.h).
// The connection's state holds the pending data.
//
// Thread: the front's. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "base/random.h"
#include "broker/front/connections/admission/admission.h"
#include "broker/front/connections/lifecycle.h"
#include "broker/front/connections/session_on_demand.h"

namespace godwit::front {

class ConnectFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    ConnectionTable& connections;
    SessionTable& sessions;
    Subscriptions& subscriptions;
    Delivery& delivery;
    SharedSubscriptions& shared;
    Retained& retained;
    const LongFanouts& long_fanouts;
    ClientRegistry& registry;
    PendingOpens& pending_opens;
    SessionOnDemand& on_demand;
    Admission& admission;
    Lifecycle& lifecycle;
    Mailroom& mailroom;
    Timers& timers;
    Wire& wire;
    ShardLink& link;
    Random& random;
    FrontProbe& probe;
    const Log& log;
  };
  explicit ConnectFlow(const Needs& needs) : needs_(needs) {}

  // Handles a CONNECT. MQTT-3.1.0-2: a second CONNECT is a protocol error.
  void connect(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Continues or refuses a CONNECT when the result of its authentication arrives.
  void authenticated(Connection& connection, access::AuthenticationResult result, Instant now);
  // Continues an authenticated CONNECT whose connection another front has handed over.
  void adopted(Connection& connection, std::unique_ptr<PendingConnect> connect, Instant now);
  // Handles the reply from the home of the client id.
  void opened(Connection& connection, const OpenAnswer& answer, Instant now);
  // Takes over the sessions whose old connection was still open when the new CONNECT arrived. This
  // runs at the end of the turn, because the old socket may hold an unread DISCONNECT, which
  // decides whether the will is published.
  void take_over_waiting(Instant now);
  [[nodiscard]] bool has_waiting() const { return !take_overs_.empty(); }
  // Handles the home's reply to a connection that has closed: releases the client id if unused.
  void open_unwanted(const OpenAnswer& answer);
  // Asks the shards to open the sessions of the clients that are admitted now.
  void admit_waiting(Instant now);
  // These two functions handle the shard's reply: it has opened the session, or refused to.
  void opened_in_shard(ShardId shard, const records::Opened& opened, Instant now);
  void refused_by_shard(records::ConnectionNumber connection, mqtt::ReasonCode reason);

 private:
  static constexpr std::string_view kSessionOfAnotherUser =
      "another user has a session with this client id";
  static constexpr std::string_view kTooManyWait =
      "so many clients wait to be let in that this one would give up first";

  // Returns the reason to refuse this CONNECT before authentication, or kSuccess.
  [[nodiscard]] mqtt::ReasonCode check(const mqtt::Connect& packet) const;
  [[nodiscard]] std::string make_client_id();
  void ask_owner(Connection& connection, std::unique_ptr<PendingConnect> connect, Instant now);
  void attach(Connection& connection, std::unique_ptr<PendingConnect> connect, std::uint64_t epoch,
              Instant now);
  // P-17: handles a CONNECT whose client id has a session of another user. The CONNECT is refused,
  // unless that user can no longer log in; the old session then ends.
  void meet_other_user(Connection& connection, std::unique_ptr<PendingConnect> connect,
                       SessionSlot& slot, Instant now);
  // Queues the CONNECT for admission. P-12: if there are shards, every CONNECT asks the shard of
  // its client id, even if its session stays in this front.
  void await_shard(Connection& connection, std::unique_ptr<PendingConnect> connect,
                   std::uint64_t epoch, Instant now);
  void ask_shard(Connection& connection);
  SessionSlot& make_session(const PendingConnect& connect, std::uint64_t epoch,
                            std::unique_ptr<InShard> in_shard);
  // Adds the subscriptions of a session that its shard resumes, so that QoS 0 messages find it in
  // this front.
  void take_subscriptions(SessionSlot& slot, const std::vector<records::Subscribe::One>& all);
  // Opens the connection: sends the CONNACK and then the pending messages.
  void begin(Connection& connection, const PendingConnect& connect, SessionSlot& slot,
             bool session_present, Instant now);
  // Returns the Response Information, or an empty string if none is to be sent.
  [[nodiscard]] std::string response_information(const PendingConnect& connect) const;
  // Returns false if the CONNACK exceeds the client's Maximum Packet Size.
  [[nodiscard]] bool send_connack(Connection& connection, const PendingConnect& connect,
                                  bool session_present);

  struct TakeOver {
    ConnectionId by;
    session::SessionKey key;
    std::uint64_t epoch = 0;
  };

  Needs needs_;
  std::vector<TakeOver> take_overs_;
  Bytes properties_;  // Scratch buffer of send_connack.
};

}  // namespace godwit::front
