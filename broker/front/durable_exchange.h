// What a client and its session in a shard have to say to each other: messages out and their
// acknowledgements, and QoS 2 in. Packet ids and states are the shard's; here is nothing to
// remember but how many QoS 2 publishes are open on this connection.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/admission.h"
#include "broker/front/lifecycle.h"
#include "broker/front/shard_link.h"
#include "broker/front/subscribe_order.h"

namespace godwit::front {

class DurableExchange {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    Delivery& delivery;
    ShareLedger& ledger;
    Retained& retained;
    Fanout& fanout;
    Lifecycle& lifecycle;
    ShardLink& link;
    ShardPublisher& shards;
    const Standings& standings;
    SubscribeOrder& order;
    Admission& admission;
    Wire& wire;
  };
  explicit DurableExchange(const Needs& needs) : needs_(needs) {}

  // --- what its client says --------------------------------------------------------------------

  // A QoS 2 publish: packet id, message and who gets it are one command (P-3).
  void receive(Connection& connection, const mqtt::Publish& publish, Instant now);
  // One is refused: its client hears that behind the answers that it waits for, and when the id is
  // free, whatever the shard had of a publish that is repeated.
  void refuse(Connection& connection, mqtt::PacketId id, mqtt::ReasonCode reason);
  // Some QoS 2 publish, or its PUBREL, has no answer yet.
  [[nodiscard]] static bool has_unanswered(const Connection& connection);
  // PUBREL, PUBACK, PUBREC or PUBCOMP.
  void acknowledge(Connection& connection, const mqtt::PublishAck& packet);

  // --- what its shard says ---------------------------------------------------------------------

  void deliver(const records::Delivered& delivered, Instant now);
  void operator()(const records::Qos2Received& received, Instant now);
  void operator()(const records::Qos2Completed& completed, Instant now);
  void operator()(const records::SendPubrel& pubrel, Instant now);
  void operator()(const records::WrongAck& wrong, Instant now);
  void operator()(const records::ShareFreed& freed, Instant now);

 private:
  // Its shared group may give the session another message.
  void free_share(SessionSlot& slot, std::uint16_t share);
  // It is let go if what is asked for it cannot be done.
  [[nodiscard]] ShardWaiter waiter_of(const Connection& connection) const;
  [[nodiscard]] static bool is_awaited(const Connection& connection, mqtt::PacketId id,
                                       bool released);
  // The connection that speaks for the session under this ownership; null if none does any more.
  [[nodiscard]] Connection* find(const records::Owner& owner);

  Needs needs_;
};

}  // namespace godwit::front
