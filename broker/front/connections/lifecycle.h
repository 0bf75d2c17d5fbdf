// Lifecycle ends connections (sections 3.14 and 4.13). Every connection ends through this class, so
// that session, client id, log and metrics agree whatever the cause is.
//
// Thread: the front's. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/telemetry/log.h"
#include "broker/front/connections/session_end.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/state/client_events.h"
#include "broker/front/state/closings.h"
#include "broker/mqtt/types/error.h"

namespace godwit::front {

class Lifecycle {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    ClientIds& client_ids;
    SessionEnd& session_end;
    Wire& wire;
    ShardLink& link;
    PendingAcks& pending_acks;
    FrontProbe& probe;
    const Log& log;
    const Instant& now;  // The time of the current turn.
    ClientEvents& events;
  };
  Lifecycle(const Needs& needs, MetricSheet& metrics);

  // Refuses a CONNECT: sends a CONNACK, if the protocol version has a code for the reason, and
  // closes the connection (MQTT-3.1.4-1, -2, MQTT-3.2.2-7). A 5.0 client gets `explanation` as the
  // Reason String, if it is not empty and fits.
  void refuse(Connection& connection, mqtt::ReasonCode reason, std::string_view explanation = {});
  // This overload takes the client id, for a connection whose state does not hold the CONNECT.
  // Operators see `cause` in place of the explanation. The client never gets it.
  void refuse(Connection& connection, std::string_view client_id, mqtt::ReasonCode reason,
              std::string_view explanation = {}, std::string_view cause = {});
  // Ends a connection from the server's side: sends DISCONNECT where the protocol allows it, and
  // closes. The session's shard publishes the will (MQTT-3.1.2-8).
  void disconnect(Connection& connection, mqtt::ReasonCode reason,
                  std::string_view explanation = {});
  // Refuses a publish by ending the connection (P-6). Nothing more is read, but the client first
  // gets the replies to its earlier publishes. It would otherwise resend those, and they could
  // cause the same refusal on every connection. `explanation` must be a constant.
  void disconnect_after_answers(Connection& connection, mqtt::ReasonCode reason,
                                std::string_view explanation = {});
  // Ends such a connection if it now has all those replies.
  void disconnect_if_answered(Connection& connection);
  // Does that for the clients that have got their last acknowledgement since the previous call.
  void advance() {
    if (needs_.pending_acks.has_answered()) [[unlikely]] {
      disconnect_answered();
    }
  }
  // Disconnects a client with 0xA0, because its login has ended.
  void expire(Connection& connection);
  // Refuses a CONNECT because this server sends its clients elsewhere (section 4.11).
  void redirect(Connection& connection);
  // Sends a connected client to another node. The client hears of it when its session is free, so
  // that it need not wait there. It gets 0x9C with the reference, or 0x8B if that is empty.
  void move(Connection& connection, std::string_view server_reference);
  // Ends a connection at once, with the same codes, because this node stops.
  void stop(Connection& connection, std::string_view server_reference);
  // Logs input that is not valid MQTT and ends the connection, as `disconnect` or `refuse` does.
  void malformed(Connection& connection, const mqtt::DecodeError& error);
  // Closes without sending a packet, for example if the first packet is no CONNECT (MQTT-3.1.0-1).
  void close_silently(Connection& connection, mqtt::ReasonCode reason);
  // Handles the client's DISCONNECT. Its code 0x00 discards the will (MQTT-3.14.4-3).
  void client_left(Connection& connection, mqtt::ReasonCode reason);
  // Handles the shard's confirmation that it knows of this connection's DISCONNECT or move.
  void farewell(records::ConnectionNumber number);
  // Handles a network connection that has failed or was closed by the peer.
  void lost(Connection& connection);
  // Forgets a connection whose slot is freed.
  void forget(const Connection& connection) { after_answers_.erase(connection.id); }

  // Ends a session because a new connection has its client id. The client gets 0x8E (MQTT-3.1.4-3).
  void take_over(SessionSlot& slot);
  // Does the same for a session that its shard has given to another connection, here or on another
  // thread or node. The shard gets no more commands for the session from this owner (P-9).
  void fence(SessionSlot& slot);
  // Tells the shard, in a cluster, that this connection no longer waits for its session to open.
  void forget_open(const Connection& connection);

  // These remember the latest ends of connections that had a session, and of those that had none.
  // Refusals stand apart, so that a flood of them hides no client's last disconnection.
  [[nodiscard]] const Closings& closings() const { return closings_; }
  [[nodiscard]] const Closings& refusals() const { return refusals_; }

 private:
  struct Ending {
    ClosedBy by;
    mqtt::ReasonCode reason;
    std::string_view detail = {};
  };
  void disconnect_answered();
  // Remembers, traces and announces the end of a connection, which must still have its client id.
  void note(const Connection& connection, std::string_view client_id, const Ending& ending);
  // Ends the connection's session, or its wait for one.
  void detach(Connection& connection);
  void log_disconnect(const Connection& connection, mqtt::ReasonCode reason,
                      std::string_view explanation = {}) const;
  void finish(Connection& connection, mqtt::ReasonCode reason);
  void send_away(Connection& connection, std::string_view server_reference);
  void report_closed(const Connection& connection, mqtt::ReasonCode reason);
  // Sends the packet with one text property, or without it if it would be too large for the client.
  template <class Packet>
  void send_with(Connection& connection, Packet packet, mqtt::PropertyId id, std::string_view text);

  Needs needs_;
  Metric* expired_;
  // The server reference for each connection that is moved and waits for `farewell`.
  std::map<records::ConnectionNumber, std::string> moving_;
  std::map<ConnectionId, Ending> after_answers_;
  Closings closings_;
  Closings refusals_;
  Bytes properties_;  // Scratch buffer of send_with.
};

}  // namespace godwit::front
