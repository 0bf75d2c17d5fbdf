#include "broker/shard/delivery/itineraries.h"

#include <utility>

#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::MessageRecord;
using storage::Table;

void Itineraries::send(const records::Destinations& destinations, const records::OutboxRow& row,
                       std::uint32_t& waiting) {
  const auto add = [&](const records::Destination& destination, records::OutboxRow copy) {
    ++waiting;
    needs_.entry.tell(OutboxAdded{destination, needs_.outboxes.add(destination, std::move(copy))});
  };
  // The leader adds receivers only in lanes, so a versioned message takes one even to this shard.
  if (destinations.is_versioned ||
      (destinations.is_ordered && destinations.retained != needs_.setup.shard)) {
    records::OutboxRow copy = row;
    copy.message = records::with_itinerary(
                       row.message, destinations,
                       records::Origin{needs_.setup.shard, row.session, row.packet_id, row.will})
                       .view();
    add(*destinations.retained, std::move(copy));
    ++waiting;  // For the receipt.
    return;
  }
  const auto add_shard = [&](ShardId shard, records::OutboxRow copy) {
    // P-24: a live copy for this shard takes the lane too, so that a broadcast can go in slices.
    if (shard != needs_.setup.shard ||
        (destinations.is_ordered && !records::is_to_retain(copy.message))) {
      add(shard, std::move(copy));
      return;
    }
    BigEndianReader reader(as_bytes(copy.message));
    if (const auto message = needs_.entry.take_message(reader)) {
      needs_.apply_publish(as_bytes(copy.message), *message);
    }
  };
  const auto naming = [&](records::GroupList groups) {
    records::OutboxRow copy = row;
    if (!groups.empty()) {
      copy.message = records::with_groups(row.message, groups);
    }
    return copy;
  };
  const records::GroupList groups(as_bytes(destinations.groups));
  for (const ShardId shard : destinations.shards) {
    const Bytes its = records::groups_of(groups, shard, needs_.setup.shard_count);
    add_shard(shard, naming(records::GroupList(its)));
  }
  for (const NodeId node : destinations.nodes) {
    if (needs_.lanes.is_attached(node)) {  // No client is connected to a node that is not attached.
      add(node, naming(groups));
    }
  }
  if (destinations.retained) {
    records::OutboxRow copy = row;
    copy.message = records::to_retain(std::move(copy.message));
    add_shard(*destinations.retained, std::move(copy));
  }
}

void Itineraries::pass_on(const MessageRecord& message, ShardId to, bool later) {
  Bytes record;
  records::append_record(record, message);
  if (to == needs_.setup.shard && !later) {
    // Decode the copy: the bytes behind `message` may be freed while other sessions get it.
    BigEndianReader reader(record);
    needs_.apply_publish(record, records::take_record(reader).value());
    return;
  }
  needs_.entry.tell(OutboxAdded{
      to, needs_.outboxes.add(
              to, {.message = std::string(as_text(record)), .time = needs_.counters.time})});
}

void Itineraries::follow_itinerary(const MessageRecord& message) {
  auto itinerary = records::itinerary_of(message, needs_.setup.shard_count);
  if (!itinerary) {
    needs_.entry.fail_with("the itinerary of a message cannot be read");
    return;
  }
  const records::Origin origin = itinerary->origin.value_or(records::Origin());
  records::OutboxRow row{.session = origin.session,
                         .packet_id = origin.packet_id,
                         .time = needs_.counters.time,
                         .will = origin.will};
  if (!message.to_retain) {
    arrived(row);
    return;
  }
  MessageRecord value = message;
  if (std::exchange(itinerary->destinations.is_versioned, false)) {
    value.version = ++needs_.counters.last_version;
  }
  row.message = records::without_itinerary(value);
  if (itinerary->origin) {
    row.origin = origin.shard;
  }
  itinerary->destinations.retained = needs_.setup.shard;
  itinerary->destinations.is_ordered = true;
  std::uint32_t copies = 0;
  send(itinerary->destinations, row, copies);
  if (copies == 0) {
    arrived(row);
  }
}

void Itineraries::arrived(const records::OutboxRow& row) {
  if (row.origin) {
    if (!needs_.outboxes.has_copy_of(origin_of(row))) {
      records::OutboxRow receipt{.message = records::receipt_for(origin_of(row)),
                                 .time = needs_.counters.time};
      needs_.entry.tell(
          OutboxAdded{*row.origin, needs_.outboxes.add(*row.origin, std::move(receipt))});
    }
    return;
  }
  if (row.will != records::WillNumber()) {
    needs_.will_arrived(row.will);
    return;
  }
  DurableSession* session = needs_.sessions.find(row.session);
  if (session == nullptr || session->row.ended) {
    return;
  }
  const auto found = session->received_qos2.find(row.packet_id);
  if (found == session->received_qos2.end() || found->second.waiting == 0) {
    return;
  }
  const bool was_withheld = session->withholds_pubrec(row.packet_id);
  if (--found->second.waiting == 0 && was_withheld && session->connected()) {
    needs_.entry.tell(Qos2Received{session->owner(), row.packet_id});
  }
  if (found->second.released && found->second.waiting == 0) {
    complete_qos2(*session, row.packet_id);
  } else {
    needs_.sessions.touch(*session);
  }
}

void Itineraries::complete_qos2(DurableSession& session, mqtt::PacketId packet_id) {
  if (session.received_qos2.extract(packet_id).mapped().stored) {
    needs_.writer.remove(Table::kQueue, needs_.keys.received_qos2(session.number, packet_id));
  }
  needs_.entry.tell(Qos2Completed{session.owner(), packet_id});
}

}  // namespace godwit::shard
