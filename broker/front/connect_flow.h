// CONNECT, from its bytes to the CONNACK (sections 3.1 and 3.2), in the order that keeps refused
// clients from having any effect: parse, authenticate, authorize the will, ask who owns the client
// id, wait for admission, check the session's principal, take over.
//
// Most of these steps wait for an answer, authentication perhaps several times (auth_flow.h); the
// connection's state holds what is pending.
//
// Thread: the front's. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "base/random.h"
#include "broker/front/admission.h"
#include "broker/front/entrance.h"
#include "broker/front/lifecycle.h"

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
    Openings& openings;
    Entrance& entrance;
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

  // A CONNECT has come in. MQTT-3.1.0-2: a second one is a protocol error.
  void connect(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Of a connection whose CONNECT waits for it: it is who it says, or not.
  void authenticated(Connection& connection, access::AuthenticationResult result, Instant now);
  // A connection from another front, whose CONNECT is authenticated already.
  void adopted(Connection& connection, std::unique_ptr<PendingConnect> connect, Instant now);
  // The home of the client id has answered.
  void opened(Connection& connection, const OpenAnswer& answer, Instant now);
  // At the end of a turn: connections that take over from one that was still there when they came.
  // Its DISCONNECT may have lain in its socket, and says whether its will is published.
  void take_over_waiting(Instant now);
  [[nodiscard]] bool has_waiting() const { return !take_overs_.empty(); }
  // It has answered a connection that has gone meanwhile: an ownership that nobody uses is given
  // back.
  void open_unwanted(const OpenAnswer& answer);
  // Asks the shards for the sessions of those whose turn has come.
  void admit_waiting(Instant now);
  // Its shard has opened the session, or refused to.
  void opened_in_shard(ShardId shard, const records::Opened& opened, Instant now);
  void refused_by_shard(records::ConnectionNumber connection, mqtt::ReasonCode reason);

 private:
  static constexpr std::string_view kSessionOfAnotherUser =
      "another user has a session with this client id";
  static constexpr std::string_view kTooManyWait =
      "so many clients wait to be let in that this one would give up first";

  // Why this CONNECT cannot be served at all; success if it can.
  [[nodiscard]] mqtt::ReasonCode check(const mqtt::Connect& packet) const;
  [[nodiscard]] std::string make_client_id();
  void ask_owner(Connection& connection, std::unique_ptr<PendingConnect> connect, Instant now);
  void attach(Connection& connection, std::unique_ptr<PendingConnect> connect, std::uint64_t epoch,
              Instant now);
  // P-17: the session of another user stays, unless that user can no longer log in.
  void meet_other_user(Connection& connection, std::unique_ptr<PendingConnect> connect,
                       SessionSlot& slot, Instant now);
  // P-12: every CONNECT asks the shard of its client id, also one whose session stays here.
  void await_shard(Connection& connection, std::unique_ptr<PendingConnect> connect,
                   std::uint64_t epoch, Instant now);
  void ask_shard(Connection& connection);
  SessionSlot& make_session(const PendingConnect& connect, std::uint64_t epoch,
                            std::unique_ptr<InShard> in_shard);
  // A session that goes on in its shard: what is sent at QoS 0 finds it here.
  void take_subscriptions(SessionSlot& slot, const std::vector<records::Subscribe::One>& all);
  // The connection is open from here on: CONNACK, then what waits for it.
  void begin(Connection& connection, const PendingConnect& connect, SessionSlot& slot,
             bool session_present, Instant now);
  // Empty: none is to be sent.
  [[nodiscard]] std::string response_information(const PendingConnect& connect) const;
  // False if the client's Maximum Packet Size does not even let it through.
  [[nodiscard]] bool send_connack(Connection& connection, const PendingConnect& connect,
                                  bool session_present);

  struct TakeOver {
    ConnectionId by;
    session::SessionKey key;
    std::uint64_t epoch = 0;
  };

  Needs needs_;
  std::vector<TakeOver> take_overs_;
  Bytes properties_;  // Scratch of send_connack.
};

}  // namespace godwit::front
