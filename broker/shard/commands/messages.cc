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

// Returns how many queues of the shard would have got an expired message. Its record no longer
// names its shared groups, so without a subscriber it counts as one.
std::uint32_t copies_of(const MessageRecord& message, Sessions& sessions) {
  if (message.target) {
    return 1;
  }
  const auto subscribers = std::ranges::count_if(
      sessions.match(message.tenant, message.topic, message.publisher), [&](const Receiver& one) {
        return one.bits.granted_qos() != mqtt::Qos::kAtMostOnce && may_take(*one.session, message);
      });
  return std::max(static_cast<std::uint32_t>(subscribers), 1U);
}

void note_extended(Lanes& lanes, const records::LaneId& lane, LaneSequence sequence,
                   const MessageRecord& message) {
  if (records::is_extended(message)) {
    lanes.note_extended(lane, sequence);
  }
}

}  // namespace

// --- publishes -----------------------------------------------------------------------------------

void Shard::operator()(const records::PublishBatch& batch) {
  const auto last = lanes_.last(batch.lane);
  const LaneSequence expected = records::after(last.value_or(LaneSequence(0)));
  if (records::Cutoffs missed = lanes_.missed_by(batch); !missed.empty()) {
    entry_.tell(LaneRefused{batch.lane, expected, false, std::move(missed)});
    return;
  }
  if (!last || (batch.first > expected && !planted(Mutant::kTakesLaneGaps))) {
    rare_branch<"a lane batch comes too early">();
    entry_.tell(LaneRefused{batch.lane, expected, !last});
    return;
  }
  BigEndianReader messages(as_bytes(batch.messages));
  LaneSequence sequence = batch.first;
  const bool is_of_a_process = !records::is_shard_lane(batch.lane);
  while (messages.left() > 0) {
    const ByteView rest = as_bytes(batch.messages).subspan(messages.offset());
    const auto message = entry_.take_message(messages);
    if (!message) {
      return;
    }
    // A message that was accepted before is only acknowledged, not published again (P-2).
    if (sequence >= expected || planted(Mutant::kPublishesRepeats)) {
      const ByteView record = rest.first(rest.size() - messages.left());
      note_extended(lanes_, batch.lane, sequence, *message);
      if (is_of_a_process && setup_.is_clustered && message->is_for_groups_only) {
        groups_.expect(*message);
      }
      // P-11: a process names a member only in a message that it sends straight.
      if (is_of_a_process && message->target) {
        rare_branch<"a message goes straight to a member">();
        groups_.give_to_member(record, *message, true);
      } else {
        apply_publish(record, *message,
                      sequence == expected ? lanes_.served(batch.lane) : records::SessionNumber());
      }
    }
    sequence = records::after(sequence);
  }
  const LaneSequence taken(std::max(last->value(), sequence.value() - 1));
  lanes_.take(batch.lane, taken, counters_.time);
  entry_.tell(LaneTaken{batch.lane, taken});
}

void Shard::operator()(const records::PublishSlice& slice) {
  const records::PublishBatch& batch = slice.batch;
  const auto last = lanes_.last(batch.lane);
  if (!last || batch.first != records::after(*last) || !lanes_.missed_by(batch).empty()) {
    rare_branch<"a slice is repeated or too early">();
    if (slice.last) {
      (*this)(batch);  // This answers the repeat, gap or cutoff, and publishes nothing.
    }
    return;
  }
  Published published{.record = as_bytes(batch.messages), .served = lanes_.served(batch.lane)};
  BigEndianReader reader(published.record);
  const auto message = entry_.take_message(reader);
  if (!message || published.served < slice.after) {
    entry_.tell(LaneRefused{batch.lane, batch.first});
    return;
  }
  copies_.give_to_subscribers(
      *message, published,
      sessions_.match(message->tenant, message->topic, message->publisher, slice.sessions));
  if (slice.last) {
    groups_.give_to_groups(*message, published);
    lanes_.take(batch.lane, batch.first, counters_.time);
    entry_.tell(LaneTaken{batch.lane, batch.first});
  } else if (!slice.sessions.empty()) {
    lanes_.serve(batch.lane, std::max(published.served, slice.sessions.back()));
  }
  if (published.body) {
    bodies_.release(*published.body);
  }
}

void Shard::apply_publish(ByteView record, const MessageRecord& message,
                          records::SessionNumber served) {
  if (!message.itinerary.empty()) {
    itineraries_.follow_itinerary(message);
    return;
  }
  if (message.to_retain) {
    store_retained(record, message);
    return;
  }
  if (message.qos == mqtt::Qos::kAtMostOnce) {
    // The message only uses up a sequence. It expired in transit, or has no topic because it was
    // given up before its acknowledgement.
    entry_.effects->dropped.expired +=
        message.topic.text().empty() ? 0 : copies_of(message, sessions_);
    if (message.target && !planted(Mutant::kExpiredKeepsRoom)) {
      const DurableSession* session = groups_.free_member(message);
      if (session != nullptr && session->connected()) {
        entry_.tell(ShareFreed{session->owner(), std::string(message.target->filter)});
      }
    }
    return;
  }
  if (!message.delay.empty()) {
    counters_.last_will = records::after(counters_.last_will);
    wills_.delay(counters_.last_will, message, counters_.time);
    return;
  }
  if (message.is_news) {
    groups_.hear(message);
    return;
  }
  if (message.target) {
    groups_.give_to_member(record, message);
    return;
  }
  Published published{.record = record, .served = served};
  if (!message.is_for_groups_only) {
    copies_.give_to_subscribers(message, published,
                                sessions_.match(message.tenant, message.topic, message.publisher));
  }
  if (!message.groups.empty()) {
    groups_.give_to_groups(message, published);
  }
  if (published.body) {
    bodies_.release(*published.body);
  }
}

void Shard::operator()(const records::Requeue& requeue) {
  DurableSession* session = sessions_.find(requeue.session);
  const ByteView record = as_bytes(requeue.message);
  BigEndianReader reader(record);
  const auto message = records::take_record(reader);
  if (session == nullptr || session->row.ended || session->is_history() ||
      session->row.requeued != requeue.after || requeue.mark == requeue.after || !message ||
      reader.left() > 0 || !message->is_for_subscribers()) {
    return;
  }
  // An operator copies dead letters to the end of their queue before removing them from its head.
  // A full queue takes those, because it drops only letters without a publisher.
  const bool is_moved = session->row.client_id == mqtt::kDeadLetterSession &&
                        session->row.refuses && message->publisher != 0;
  if (is_moved || SessionDelivery::sends_at_once(*session) ||
      fits_queue(*session, cost_of(record, {}))) {
    session->row.requeued = requeue.mark;
    copies_.give(*session, record, {.qos = message->qos});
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
    entry_.tell(Qos2Completed{session->owner(), receive.packet_id, false});
    return;
  }
  const auto [at, is_new] = session->received_qos2.try_emplace(receive.packet_id);
  if (is_new) {
    itineraries_.send(receive.destinations,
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
    entry_.tell(Qos2Received{session->owner(), receive.packet_id});
  }
}

void Shard::operator()(const records::Qos2Release& release) {
  DurableSession* session = sessions_.find(release.by);
  if (session == nullptr) {
    return;
  }
  const auto found = session->received_qos2.find(release.packet_id);
  if (found == session->received_qos2.end()) {
    entry_.tell(Qos2Completed{session->owner(), release.packet_id, false});
    return;
  }
  found->second.released = true;
  if (found->second.waiting == 0) {
    itineraries_.complete_qos2(*session, release.packet_id);
  } else {
    sessions_.touch(*session);
  }
}

void Shard::operator()(const records::OutboxDone& done) {
  if (done.parks) {
    rare_branch<"messages are parked for a lost shard">();
    const auto to = std::get<ShardId>(done.destination);
    entry_.tell(
        records::Parked{setup_.shard, to, std::min(done.sequence, outboxes_.last(to)), done.rank});
    std::ranges::for_each(outboxes_.park(done),
                          [&](const auto& row) { itineraries_.arrived(row); });
    std::ranges::for_each(wills_.left_to(to), [&](auto will) { will_arrived(will); });
    return;
  }
  for (const records::OutboxRow& row : outboxes_.done(done)) {
    itineraries_.arrived(row);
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
  if (fire.cancels) {
    wills_.cancel_delayed(fire.will, counters_.time);
    return;
  }
  const records::DueWillRow* will = wills_.to_publish(fire.will, counters_.time);
  if (will == nullptr) {
    rare_branch<"a will is fired twice or after its end">();
    return;  // The will was published before, or cancelled while this command was in transit.
  }
  if (records::is_dead_letter(*will) && fire.destinations == records::Destinations()) {
    ++entry_.effects->dead_letters_lost;
  }
  std::uint32_t places = 1;  // This shard is the first destination.
  itineraries_.send(fire.destinations,
                    {.message = will->message, .time = counters_.time, .will = fire.will}, places);
  if (!planted(Mutant::kWillFiresTwice)) {
    wills_.published(fire.will, places,
                     fire.destinations.is_versioned ? fire.destinations.retained : std::nullopt);
    will_arrived(fire.will);
  }
}

}  // namespace godwit::shard
