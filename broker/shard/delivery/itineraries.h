// Itineraries passes messages on to other shards and nodes, and tells the QoS 2 exchange or the
// will that waits for them when they have arrived (P-3, P-24).
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <functional>

#include "broker/shard/delivery/current_entry.h"
#include "broker/shard/delivery/setup.h"
#include "broker/shard/state/lanes.h"
#include "broker/shard/state/outboxes.h"

namespace godwit::shard {

class Itineraries {
 public:
  struct Needs {
    const ShardSetup& setup;
    const records::Keys& keys;
    StateWriter& writer;
    records::ShardRow& counters;
    CurrentEntry& entry;
    Sessions& sessions;
    const Lanes& lanes;
    Outboxes& outboxes;
    // This takes a message whose destination is this shard.
    std::function<void(ByteView record, const records::MessageRecord&)> apply_publish;
    std::function<void(records::WillNumber)> will_arrived;
  };
  explicit Itineraries(Needs needs) : needs_(std::move(needs)) {}

  // Adds to `waiting` how often `arrived` will be called for the row.
  void send(const records::Destinations& destinations, const records::OutboxRow& row,
            std::uint32_t& waiting);
  // Passes the message to the shard `to`, which may be this shard.
  void pass_on(const records::MessageRecord& message, ShardId to, bool later = false);
  // Stores a message that has an itinerary and sends its live copies, or takes a receipt (P-24).
  void follow_itinerary(const records::MessageRecord& message);
  // Tells the QoS 2 exchange or will of a row that one of its destinations has the message.
  void arrived(const records::OutboxRow& row);
  void complete_qos2(DurableSession& session, mqtt::PacketId packet_id);

 private:
  Needs needs_;
};

}  // namespace godwit::shard
