// How connections and sessions end, and what becomes of wills (sections 3.1.2.5, 3.14, 4.13).
//
// Every way out of a connection passes through here, so that will, session, registry and metrics
// agree whatever the cause was.
//
// Thread: the front's. Pure.
#pragma once

#include <set>
#include <string_view>

#include "base/log.h"
#include "broker/front/fanout.h"
#include "broker/front/openings.h"
#include "broker/front/registry.h"
#include "broker/front/retained.h"
#include "broker/front/shard_link.h"
#include "broker/front/subscriptions.h"
#include "broker/front/timers.h"
#include "broker/front/wire.h"
#include "broker/mqtt/error.h"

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
    Openings& openings;
    Timers& timers;
    Wire& wire;
    ShardLink& link;
    Receipts& receipts;
    FrontProbe& probe;
    const Log& log;
  };
  explicit Lifecycle(const Needs& needs) : needs_(needs) {}

  // Refuses a CONNECT: a CONNACK with the code, where the version has a word for it, and close
  // (MQTT-3.1.4-1, -2, MQTT-3.2.2-7).
  // `explanation`: a Reason String for 5.0 clients, if it fits; empty: none.
  void refuse(Connection& connection, mqtt::ReasonCode reason, std::string_view explanation = {});
  // A caller names the client itself if the connection's state does not hold the CONNECT.
  void refuse(Connection& connection, std::string_view client_id, mqtt::ReasonCode reason,
              std::string_view explanation = {});
  // Ends a connection for a reason of ours: DISCONNECT where there is one to send, and close. The
  // will is published by its rules (MQTT-3.1.2-8).
  void disconnect(Connection& connection, mqtt::ReasonCode reason, Instant now,
                  std::string_view explanation = {});
  // Refuses a CONNECT because this server sends its clients elsewhere (section 4.11).
  void redirect(Connection& connection);
  // Bytes that are not MQTT: as `disconnect` or `refuse`, with a line in the log.
  void malformed(Connection& connection, const mqtt::DecodeError& error, Instant now);
  // Closes without a word: what came before CONNECT was no CONNECT (MQTT-3.1.0-1).
  void close_silently(Connection& connection, mqtt::ReasonCode reason, Instant now);
  // The client's DISCONNECT. `discard_will`: it was 0x00 (MQTT-3.14.4-3).
  void client_left(Connection& connection, mqtt::ReasonCode reason, bool discard_will, Instant now);
  // The network connection has failed or was closed by the peer.
  void lost(Connection& connection, Instant now);

  // MQTT-3.1.4-3: the id connects again; 0x8E to the older one. `session_goes_on`: the new
  // connection resumes the session, so a delayed will is dropped (E-016).
  void take_over(SessionSlot& slot, bool session_goes_on, Instant now);
  // Another connection owns this session by now, here or on another thread or node: 0x8E, and
  // nothing more is said of it to its shard (P-9).
  void fence(SessionSlot& slot, Instant now);
  // A session in a shard loses its connection, but not before what that has published is safe: its
  // client may go to another node, and what it says there is not to be overtaken (P-22).
  void close_behind_publishes(ShardId shard, const records::Close& close, ShardWaiter waiter = {});
  // The shard of its session knows that the client of this connection has said goodbye.
  void farewell(records::ConnectionNumber number);
  // That is remembered until as many have forgotten it as were told to remember.
  void remember_goodbye(records::ConnectionNumber number) { takes_will_back_.insert(number); }
  void forget_goodbye(records::ConnectionNumber number);
  // Its client has said goodbye, and the shard that keeps its will may not know yet.
  [[nodiscard]] bool takes_will_back(records::ConnectionNumber number) const {
    return takes_will_back_.contains(number);
  }
  // The session ends now, by whatever cause; its pending will goes out (E-009).
  void end_session(SessionSlot& slot, Instant now);
  // Gives an id back to its home, unless somebody here is about to use it: the session of that
  // ownership is gone.
  void give_back(const session::SessionKey& key, std::uint64_t epoch);
  // A connection does not wait for its shard any more, and has no session.
  void stop_opening(const session::SessionKey& key);
  // Nobody waits for the session that its shard was asked to open.
  void forget_open(const Connection& connection);
  // The process ends, and every session with it.
  void publish_all_wills(Instant now);
  // A timer of the session has fired.
  void session_due(SessionSlot& slot, Instant now);

 private:
  // Takes the connection off its session and settles will and session.
  void detach(Connection& connection, Instant now);
  void settle_absent(SessionSlot& slot, Instant now);
  // 0x8E, and its connection is closed.
  void say_taken_over(SessionSlot& slot);
  // Its shard is told that the connection has ended: what becomes of session and will is its
  // affair.
  void close_in_shard(SessionSlot& slot);
  void publish_will(SessionSlot& slot, Instant now);
  // `is_in_shards`: as in PublishSource.
  void publish(SessionSlot& slot, const mqtt::Message& will, Instant now, bool is_in_shards);
  void log_disconnect(const Connection& connection, mqtt::ReasonCode reason,
                      std::string_view explanation = {}) const;
  void finish(Connection& connection, mqtt::ReasonCode reason);
  // The packet with one text property, if the client takes it so large; else without.
  template <class Packet>
  void send_with(Connection& connection, Packet packet, mqtt::PropertyId id, std::string_view text);

  Needs needs_;
  std::multiset<records::ConnectionNumber> takes_will_back_;
  Bytes properties_;  // Scratch of send_with.
};

}  // namespace godwit::front
