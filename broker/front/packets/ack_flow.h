// Handles PUBACK, PUBREC and PUBCOMP for messages to a client, and PUBREL for its publishes
// (sections 3.4 to 3.7, 4.3). For a session in a shard, DurableExchange passes them on.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/packets/durable_exchange.h"

namespace godwit::front {

class AckFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    Delivery& delivery;
    ShareLedger& ledger;
    Retained& retained;
    DurableExchange& durable;
    Lifecycle& lifecycle;
    Wire& wire;
    FrontProbe& probe;
  };
  explicit AckFlow(const Needs& needs) : needs_(needs) {}

  void acknowledge(Connection& connection, const mqtt::Frame& frame, Instant now);

 private:
  // With PUBACK 0x87, a gateway returns a group's message that it has read ahead and may no longer
  // deliver. Returns false if the message has no group to go to.
  [[gnu::cold, gnu::noinline]] bool take_back(SessionSlot& slot, mqtt::PacketId id, Instant now);
  void release(Connection& connection, const mqtt::PublishAck& pubrel);

  Needs needs_;
};

}  // namespace godwit::front
