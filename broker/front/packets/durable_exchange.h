// Relays packets between a client and its session in a shard: outgoing messages, their
// acknowledgements, and incoming QoS 2 publishes with their PUBREL. The shard owns the packet ids
// and their states. The front tracks only the open QoS 2 exchanges of this connection and what it
// has already sent (state/in_shard.h).
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/connections/admission/admission.h"
#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/fanout.h"
#include "broker/front/packets/subscribe/subscribe_order.h"
#include "broker/front/shards/shard_link.h"

namespace godwit::front {

class DurableExchange {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    Delivery& delivery;
    ShareLedger& ledger;
    Fanout& fanout;
    Lifecycle& lifecycle;
    ShardLink& link;
    ShardPublisher& shards;
    const HeldLeases& leases;
    SubscribeOrder& order;
    Admission& admission;
    Wire& wire;
  };
  explicit DurableExchange(const Needs& needs) : needs_(needs) {}

  // --- packets from the client -----------------------------------------------------------------

  // Sends a QoS 2 publish to the shard: packet id, message and destinations are one command (P-3).
  void receive(Connection& connection, const mqtt::Publish& publish, Instant now);
  // Does the same for a record that only this shard gets.
  void receive_for(Connection& connection, mqtt::PacketId id, std::string record, ShardId to);
  // Refuses a QoS 2 publish. The client gets the refusal after the replies that it already waits
  // for, and only when the shard has freed the packet id. The shard may still hold that id if the
  // publish is a resend.
  void refuse(Connection& connection, mqtt::PacketId id, mqtt::ReasonCode reason);
  // Refuses a resend with 0x97, unless the shard has accepted its message before.
  void refuse_unless_known(Connection& connection, mqtt::PacketId id);
  // Returns true if a QoS 2 PUBLISH or a PUBREL of the client has no reply yet.
  [[nodiscard]] static bool has_unanswered(const Connection& connection);
  // Forwards a PUBREL, PUBACK, PUBREC or PUBCOMP to the shard.
  void acknowledge(Connection& connection, const mqtt::PublishAck& packet);
  // Returns a message in flight to its shared group.
  void take_back(Connection& connection, mqtt::PacketId id);

  // --- messages from the shard -----------------------------------------------------------------

  void deliver(const records::Delivered& delivered, Instant now);
  // Takes the outcome of a QoS 2 publish or release. It is committed unless the shard had no room.
  void receive_ended(records::ConnectionNumber number, bool was_too_busy);
  void operator()(const records::Qos2Received& received);
  void operator()(const records::Qos2Completed& completed);
  void operator()(const records::SendPubrel& pubrel);
  void operator()(const records::WrongAck& wrong);
  void operator()(const records::ShareFreed& freed);

 private:
  void answer_in_order(Connection& connection, mqtt::PacketId id);
  void send_pubrec(Connection& connection, mqtt::PacketId id);
  // Sends the PUBRECs that no earlier publish holds up any more.
  void send_held_pubrecs(Connection& connection);
  // Allows the shared group to give the session another message.
  void free_share(SessionSlot& slot, std::uint16_t share);
  // Returns a waiter that closes the connection if the shard refuses the acknowledgement.
  [[nodiscard]] ShardWaiter waiter_of(const Connection& connection) const;
  // Counts a QoS 2 publish or release until `receive_ended`.
  [[nodiscard]] ShardWaiter begin_receive(const Connection& connection) const;
  [[nodiscard]] static bool is_awaited(const Connection& connection, mqtt::PacketId id,
                                       bool released);
  // Returns the connection that holds the session under this ownership, or null if there is none.
  [[nodiscard]] Connection* find(const records::Owner& owner);

  Needs needs_;
  Bytes properties_;  // These are of the last message for a connector.
};

}  // namespace godwit::front
