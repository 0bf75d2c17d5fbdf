// Lifecycle ends connections and sessions and handles their wills (sections 3.1.2.5, 3.14, 4.13).
// It also runs session expiry and the will delay, except for sessions in shards (broker/shard).
//
// Every connection ends through this class, so that will, session, registry and metrics agree
// whatever the cause is.
//
// Thread: the front's. Pure.
#pragma once

#include <set>
#include <string_view>

#include "base/telemetry/log.h"
#include "broker/front/connections/pending_opens.h"
#include "broker/front/connections/registry.h"
#include "broker/front/connections/timers.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/fanout/fanout.h"
#include "broker/front/fanout/subscriptions.h"
#include "broker/front/retained/retained.h"
#include "broker/front/shards/shard_link.h"
#include "broker/mqtt/types/error.h"

namespace godwit::front {

class Lifecycle {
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
    Fanout& fanout;
    Mailroom& mailroom;
    ClientRegistry& registry;
    PendingOpens& pending_opens;
    Timers& timers;
    Wire& wire;
    ShardLink& link;
    PendingAcks& pending_acks;
    FrontProbe& probe;
    const Log& log;
  };
  explicit Lifecycle(const Needs& needs) : needs_(needs) {}

  // Refuses a CONNECT: sends a CONNACK, if the protocol version has a code for the reason, and
  // closes the connection (MQTT-3.1.4-1, -2, MQTT-3.2.2-7). A 5.0 client gets `explanation` as the
  // Reason String, if it is not empty and fits.
  void refuse(Connection& connection, mqtt::ReasonCode reason, std::string_view explanation = {});
  // This overload takes the client id, for a connection whose state does not hold the CONNECT.
  void refuse(Connection& connection, std::string_view client_id, mqtt::ReasonCode reason,
              std::string_view explanation = {});
  // Ends a connection from the server's side: sends DISCONNECT where the protocol allows it, and
  // closes. The will is published according to its rules (MQTT-3.1.2-8).
  void disconnect(Connection& connection, mqtt::ReasonCode reason, Instant now,
                  std::string_view explanation = {});
  // Refuses a CONNECT because this server sends its clients elsewhere (section 4.11).
  void redirect(Connection& connection);
  // Logs input that is not valid MQTT and ends the connection, as `disconnect` or `refuse` does.
  void malformed(Connection& connection, const mqtt::DecodeError& error, Instant now);
  // Closes without sending a packet, for example if the first packet is no CONNECT (MQTT-3.1.0-1).
  void close_silently(Connection& connection, mqtt::ReasonCode reason, Instant now);
  // Handles the client's DISCONNECT. `discard_will` means that its code was 0x00 (MQTT-3.14.4-3).
  void client_left(Connection& connection, mqtt::ReasonCode reason, bool discard_will, Instant now);
  // Handles a network connection that has failed or was closed by the peer.
  void lost(Connection& connection, Instant now);

  // Handles a new connection with the same client id; the older one gets 0x8E (MQTT-3.1.4-3). With
  // `session_goes_on`, the new connection resumes the session, so a delayed will is dropped
  // (E-016).
  void take_over(SessionSlot& slot, bool session_goes_on, Instant now);
  // Ends a session that another connection now owns, here or on another thread or node. The client
  // gets 0x8E, and the shard gets no more commands for the session from this owner (P-9).
  void fence(SessionSlot& slot, Instant now);
  // Sends Close to the session's shard, but only after the connection's publishes are safe. The
  // client may move to another node, and its publishes there must not overtake these (P-22).
  void close_behind_publishes(ShardId shard, const records::Close& close, ShardWaiter waiter = {});
  // Handles the shard's confirmation that it knows of this connection's DISCONNECT.
  void farewell(records::ConnectionNumber number);
  // Remembers that a connection's DISCONNECT has discarded its will. The calls are counted, and
  // each needs its own `forget_goodbye`.
  void remember_goodbye(records::ConnectionNumber number) { takes_will_back_.insert(number); }
  void forget_goodbye(records::ConnectionNumber number);
  // Returns true if the client's DISCONNECT has discarded the will and the shard may not know yet.
  [[nodiscard]] bool takes_will_back(records::ConnectionNumber number) const {
    return takes_will_back_.contains(number);
  }
  // Ends the session now, whatever the cause is, and publishes its pending will (E-009).
  void end_session(SessionSlot& slot, Instant now);
  // Tells the home of a client id that the session of this epoch is gone. Does nothing if a
  // connection on this front is opening a session with that id.
  void give_back(const session::SessionKey& key, std::uint64_t epoch);
  // Records that a connection has stopped waiting for its shard without getting a session.
  void stop_opening(const session::SessionKey& key);
  // Tells the shard, in a cluster, that this connection no longer waits for its session to open.
  void forget_open(const Connection& connection);
  // Publishes the wills when the process stops, except delayed ones whose session lives on in a
  // shard.
  void publish_all_wills(Instant now);
  // Handles the session's timer: ends an expired session, or publishes a will whose delay is over.
  void session_due(SessionSlot& slot, Instant now);

 private:
  // Separates the connection from its session. Then ends the session, or starts its expiry and
  // handles its will.
  void detach(Connection& connection, Instant now);
  void settle_absent(SessionSlot& slot, Instant now);
  // Sends 0x8E to a 5.0 client and closes the session's connection.
  void say_taken_over(SessionSlot& slot);
  // Tells the session's shard that the connection has ended. The shard then decides what happens to
  // session and will.
  void close_in_shard(SessionSlot& slot);
  void publish_will(SessionSlot& slot, Instant now);
  // `is_in_shards` has the same meaning as in PublishSource.
  void distribute_will(SessionSlot& slot, const mqtt::Message& will, Instant now,
                       bool is_in_shards);
  void log_disconnect(const Connection& connection, mqtt::ReasonCode reason,
                      std::string_view explanation = {}) const;
  void finish(Connection& connection, mqtt::ReasonCode reason);
  // Sends the packet with one text property, or without it if it would be too large for the client.
  template <class Packet>
  void send_with(Connection& connection, Packet packet, mqtt::PropertyId id, std::string_view text);

  Needs needs_;
  std::multiset<records::ConnectionNumber> takes_will_back_;
  Bytes properties_;  // Scratch buffer of send_with.
};

}  // namespace godwit::front
