// These commands publish, receive, acknowledge and forward messages.
#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/records/message_record.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard/mutant.h"
#include "broker/shard/shard.h"

namespace godwit::shard {

using records::LaneSequence;
using records::MessageRecord;
using storage::Table;

namespace {

bool is_denied(const std::vector<records::Denial>& denials, std::string_view topic,
               records::SessionNumber session) {
  const auto found = std::ranges::lower_bound(denials, topic, {}, &records::Denial::topic);
  return found != denials.end() && found->topic == topic &&
         std::ranges::binary_search(found->sessions, session);
}

// Returns how many queues of the shard would have got an expired message. Its record no longer
// names its shared groups, so without a subscriber it counts as one.
std::uint32_t copies_of(const MessageRecord& message, Sessions& sessions) {
  if (message.target) {
    return 1;
  }
  const auto subscribers = std::ranges::count_if(
      sessions.match(message.tenant, message.topic, message.publisher),
      [](const Receiver& one) { return one.bits.granted_qos() != mqtt::Qos::kAtMostOnce; });
  return std::max(static_cast<std::uint32_t>(subscribers), 1U);
}

}  // namespace

// --- publishes -----------------------------------------------------------------------------------

void Shard::operator()(const records::PublishBatch& batch) {
  const auto last = lanes_.last(batch.lane);
  const LaneSequence expected = records::after(last.value_or(LaneSequence(0)));
  if (!last || (batch.first > expected && !planted(Mutant::kTakesLaneGaps))) {
    rare_branch<"a lane batch comes too early">();
    tell(LaneRefused{batch.lane, expected, !last});
    return;
  }
  BigEndianReader messages(as_bytes(batch.messages));
  LaneSequence sequence = batch.first;
  const bool is_of_a_process = setup_.is_clustered && !records::is_shard_lane(batch.lane);
  while (messages.left() > 0) {
    const ByteView rest = as_bytes(batch.messages).subspan(messages.offset());
    const auto message = take_message(messages);
    if (!message) {
      return;
    }
    // A message that was accepted before is only acknowledged, not published again (P-2).
    if (sequence >= expected || planted(Mutant::kPublishesRepeats)) {
      const ByteView record = rest.first(rest.size() - messages.left());
      const auto make_group = [&](records::GroupId id) {
        static_cast<void>(group_session(message->tenant, id));
      };
      if (is_of_a_process && message->is_for_groups_only) {
        // The message may be here before the first member's report. One that a shard gives back
        // ends with its group.
        message->groups.for_each(make_group);
      }
      // P-11: a process names a member only in a message that it sends straight.
      if (is_of_a_process && message->target) {
        rare_branch<"a message goes straight to a member">();
        give_to_member(record, *message, true);
      } else {
        apply_publish(record, *message,
                      sequence == expected ? lanes_.served(batch.lane) : records::SessionNumber());
      }
    }
    sequence = records::after(sequence);
  }
  const LaneSequence taken(std::max(last->value(), sequence.value() - 1));
  lanes_.take(batch.lane, taken, counters_.time);
  tell(LaneTaken{batch.lane, taken});
}

void Shard::operator()(const records::PublishSlice& slice) {
  const records::PublishBatch& batch = slice.batch;
  const auto last = lanes_.last(batch.lane);
  if (!last || batch.first != records::after(*last)) {
    rare_branch<"a slice is repeated or too early">();
    if (slice.last) {
      (*this)(batch);  // This answers the repeat or the gap, and publishes nothing.
    }
    return;
  }
  Published published{.record = as_bytes(batch.messages), .served = lanes_.served(batch.lane)};
  BigEndianReader reader(published.record);
  const auto message = take_message(reader);
  if (!message || published.served < slice.after) {
    tell(LaneRefused{batch.lane, batch.first});
    return;
  }
  give_to_subscribers(
      *message, published,
      sessions_.match(message->tenant, message->topic, message->publisher, slice.sessions));
  if (slice.last) {
    give_to_groups(*message, published);
    lanes_.take(batch.lane, batch.first, counters_.time);
    tell(LaneTaken{batch.lane, batch.first});
  } else if (!slice.sessions.empty()) {
    lanes_.serve(batch.lane, std::max(published.served, slice.sessions.back()));
  }
  if (published.body) {
    bodies_.release(*published.body);
  }
}

std::optional<MessageRecord> Shard::take_message(BigEndianReader& from) {
  const auto message = records::take_record(from);
  if (!message) {
    fail_with("a message cannot be read");
    return std::nullopt;
  }
  return *message;
}

void Shard::apply_publish(ByteView record, const MessageRecord& message,
                          records::SessionNumber served) {
  if (!message.itinerary.empty()) {
    follow_itinerary(message);
    return;
  }
  if (message.to_retain) {
    store_retained(record, message);
    return;
  }
  if (message.qos == mqtt::Qos::kAtMostOnce) {
    // The message only uses up a sequence. It expired in transit, or has no topic because it was
    // given up before its acknowledgement.
    effects_->dropped.expired += message.topic.text().empty() ? 0 : copies_of(message, sessions_);
    if (message.target && !planted(Mutant::kExpiredKeepsRoom)) {
      const DurableSession* session = free_member(message);
      if (session != nullptr && session->connected()) {
        tell(ShareFreed{session->owner(), std::string(message.target->filter)});
      }
    }
    return;
  }
  if (message.is_news) {
    hear_of_member(message);
    return;
  }
  if (message.target) {
    give_to_member(record, message);
    return;
  }
  Published published{.record = record, .served = served};
  if (!message.is_for_groups_only) {
    give_to_subscribers(message, published,
                        sessions_.match(message.tenant, message.topic, message.publisher));
  }
  if (!message.groups.empty()) {
    give_to_groups(message, published);
  }
  if (published.body) {
    bodies_.release(*published.body);
  }
}

void Shard::give_copy(Published& published, DurableSession& session, records::QueuedMessage copy) {
  if (!published.body) {
    published.body = bodies_.add(published.record);
    // Without this reference the body is freed if the first receiver has no room for it.
    bodies_.hold(*published.body);
  }
  copy.body = *published.body;
  copy.size_bytes = cost_of(published.record, copy);
  delivery_.give(session, std::move(copy));
}

void Shard::give_to_subscribers(const MessageRecord& message, Published& published,
                                std::vector<Receiver>& receivers) {
  // The order of receivers differs between replicas, and the numbers of dead letters must not.
  const auto writers = std::partition(receivers.begin(), receivers.end(), [](const Receiver& one) {
    return !one.session->row.dead_letters;
  });
  std::sort(writers, receivers.end(), [](const Receiver& a, const Receiver& b) {
    return a.session->number < b.session->number;
  });
  for (Receiver& receiver : receivers) {
    if (receiver.session->number <= published.served && !planted(Mutant::kSlicesStartAnew)) {
      rare_branch<"a resent broadcast skips a session">();
      continue;
    }
    const mqtt::Qos qos = mqtt::lower(message.qos, receiver.bits.granted_qos());
    if (qos == mqtt::Qos::kAtMostOnce) {  // QoS 0 does not go through a log.
      continue;
    }
    note_live(message, *receiver.session);
    // A message that is sent at once is checked by the client's node, whose rules may be newer.
    if (!denials_.empty() && !SessionDelivery::sends_at_once(*receiver.session) &&
        is_denied(denials_, message.topic.text(), receiver.session->number)) {
      ++effects_->dropped.not_authorized;
      if (effects_->traces != nullptr) {
        effects_->traces->note_drop({receiver.session->row.client_id, {}, message.topic},
                                    "not_authorized");
      }
      continue;
    }
    give_copy(published, *receiver.session,
              {.qos = qos,
               .retain = message.retain && receiver.bits.retain_as_published != 0,
               .identifiers = std::move(receiver.identifiers)});
  }
}

void Shard::give(DurableSession& session, ByteView record, records::QueuedMessage copy) {
  const records::BodyRef body = bodies_.add(record);
  bodies_.hold(body);
  copy.body = body;
  copy.size_bytes = cost_of(record, copy);
  delivery_.give(session, std::move(copy));
  bodies_.release(body);
}

void Shard::operator()(const records::Requeue& requeue) {
  DurableSession* session = sessions_.find(requeue.session);
  const ByteView record = as_bytes(requeue.message);
  BigEndianReader reader(record);
  const auto message = records::take_record(reader);
  if (session == nullptr || session->row.ended || session->row.requeued != requeue.after ||
      requeue.mark == requeue.after || !message || reader.left() > 0 ||
      !message->is_for_subscribers()) {
    return;
  }
  // An operator copies dead letters to the end of their queue before removing them from its head.
  // A full queue takes those, because it drops only letters without a publisher.
  const bool is_moved = session->row.client_id == mqtt::kDeadLetterSession &&
                        session->row.refuses && message->publisher != 0;
  if (is_moved || SessionDelivery::sends_at_once(*session) ||
      fits_queue(*session, cost_of(record, {}))) {
    session->row.requeued = requeue.mark;
    give(*session, record, {.qos = message->qos});
  }
}

// --- QoS 2 from a client -------------------------------------------------------------------------

void Shard::operator()(const records::Qos2Receive& receive) {
  DurableSession* session = sessions_.find(receive.by);
  if (session == nullptr) {
    return;
  }
  // Without a message, the command only asks whether the packet id is in use.
  if (receive.message.empty() && !session->received_qos2.contains(receive.packet_id)) {
    tell(Qos2Completed{session->owner(), receive.packet_id, false});
    return;
  }
  const auto [at, is_new] = session->received_qos2.try_emplace(receive.packet_id);
  if (is_new) {
    send(receive.destinations,
         {.message = receive.message,
          .session = session->number,
          .packet_id = receive.packet_id,
          .time = counters_.time},
         at->second.waiting);
    sessions_.touch(*session);
    if (planted(Mutant::kForgetsQos2Id)) {
      session->received_qos2.erase(at);
    }
  }
  // MQTT-4.3.3-10: a repeat is answered and not published again.
  if (!session->withholds_pubrec(receive.packet_id) || planted(Mutant::kKeyIsAnsweredEarly)) {
    tell(Qos2Received{session->owner(), receive.packet_id});
  }
}

void Shard::send(const records::Destinations& destinations, const records::OutboxRow& row,
                 std::uint32_t& waiting) {
  const auto add = [&](const records::Destination& destination, records::OutboxRow copy) {
    ++waiting;
    tell(OutboxAdded{destination, outboxes_.add(destination, std::move(copy))});
  };
  if (destinations.is_ordered && destinations.retained != setup_.shard) {
    records::OutboxRow copy = row;
    copy.message =
        records::with_itinerary(row.message, destinations,
                                records::Origin{setup_.shard, row.session, row.packet_id, row.will})
            .view();
    add(*destinations.retained, std::move(copy));
    ++waiting;  // For the receipt.
    return;
  }
  const auto add_shard = [&](ShardId shard, records::OutboxRow copy) {
    // P-24: a live copy for this shard takes the lane too, so that a broadcast can go in slices.
    if (shard != setup_.shard ||
        (destinations.is_ordered && !records::is_to_retain(copy.message))) {
      add(shard, std::move(copy));
      return;
    }
    BigEndianReader reader(as_bytes(copy.message));
    if (const auto message = take_message(reader)) {
      apply_publish(as_bytes(copy.message), *message);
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
    const Bytes its = records::groups_of(groups, shard, setup_.shard_count);
    add_shard(shard, naming(records::GroupList(its)));
  }
  for (const NodeId node : destinations.nodes) {
    if (lanes_.is_attached(node)) {  // No client is connected to a node that is not attached.
      add(node, naming(groups));
    }
  }
  if (destinations.retained) {
    records::OutboxRow copy = row;
    copy.message = records::to_retain(std::move(copy.message));
    add_shard(*destinations.retained, std::move(copy));
  }
}

void Shard::operator()(const records::Qos2Release& release) {
  DurableSession* session = sessions_.find(release.by);
  if (session == nullptr) {
    return;
  }
  const auto found = session->received_qos2.find(release.packet_id);
  if (found == session->received_qos2.end()) {
    tell(Qos2Completed{session->owner(), release.packet_id, false});
    return;
  }
  found->second.released = true;
  if (found->second.waiting == 0) {
    complete_qos2(*session, release.packet_id);
  } else {
    sessions_.touch(*session);
  }
}

void Shard::complete_qos2(DurableSession& session, mqtt::PacketId packet_id) {
  if (session.received_qos2.extract(packet_id).mapped().stored) {
    writer_.remove(Table::kQueue, keys_.received_qos2(session.number, packet_id));
  }
  tell(Qos2Completed{session.owner(), packet_id});
}

void Shard::operator()(const records::OutboxDone& done) {
  for (const records::OutboxRow& row : outboxes_.done(done)) {
    arrived(row);
  }
}

void Shard::arrived(const records::OutboxRow& row) {
  if (row.origin) {
    if (!outboxes_.has_copy_of(origin_of(row))) {
      records::OutboxRow receipt{.message = records::receipt_for(origin_of(row)),
                                 .time = counters_.time};
      tell(OutboxAdded{*row.origin, outboxes_.add(*row.origin, std::move(receipt))});
    }
    return;
  }
  if (row.will != records::WillNumber()) {
    will_arrived(row.will);
    return;
  }
  DurableSession* session = sessions_.find(row.session);
  if (session == nullptr || session->row.ended) {
    return;
  }
  const auto found = session->received_qos2.find(row.packet_id);
  if (found == session->received_qos2.end() || found->second.waiting == 0) {
    return;
  }
  const bool was_withheld = session->withholds_pubrec(row.packet_id);
  if (--found->second.waiting == 0 && was_withheld && session->connected()) {
    tell(Qos2Received{session->owner(), row.packet_id});
  }
  if (found->second.released && found->second.waiting == 0) {
    complete_qos2(*session, row.packet_id);
  } else {
    sessions_.touch(*session);
  }
}

// --- acknowledgements and wills ------------------------------------------------------------------

void Shard::operator()(const records::Acks& acks) {
  const auto take = [&](const records::Owned& by, std::span<const records::Ack> all) {
    if (DurableSession* session = sessions_.find(by)) {
      std::ranges::for_each(all, [&](records::Ack ack) { delivery_.acknowledge(*session, ack); });
      return;
    }
    // The client reconnected so soon that its Open overtook these acknowledgements. The new
    // connection has been sent nothing yet, and need not get what the old one acknowledged (P-8).
    DurableSession* session = acks.count_until_fenced ? sessions_.find(by.session) : nullptr;
    if (session != nullptr && !session->row.ended &&
        std::ranges::count(session->row.formers, by.epoch, &records::Former::epoch) > 0) {
      rare_branch<"an acknowledgement comes after a takeover">();
      std::ranges::for_each(all,
                            [&](records::Ack ack) { delivery_.acknowledge_late(*session, ack); });
    }
  };
  take(acks.by, acks.acks);
  for (const records::Acks::Other& other : acks.others) {
    take(other.by, {&other.ack, 1});
  }
}

void Shard::operator()(const records::WillFire& fire) {
  const records::DueWillRow* will = wills_.to_publish(fire.will, counters_.time);
  if (will == nullptr) {
    rare_branch<"a will is fired twice or after its end">();
    return;  // The will was published before, or cancelled while this command was in transit.
  }
  if (records::is_dead_letter(*will) && fire.destinations == records::Destinations()) {
    ++effects_->dead_letters_lost;
  }
  std::uint32_t places = 1;  // This shard is the first destination.
  send(fire.destinations, {.message = will->message, .time = counters_.time, .will = fire.will},
       places);
  if (!planted(Mutant::kWillFiresTwice)) {
    wills_.published(fire.will, places);
    will_arrived(fire.will);
  }
}

}  // namespace godwit::shard
