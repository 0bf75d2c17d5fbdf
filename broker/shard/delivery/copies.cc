#include "broker/shard/delivery/copies.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::MessageRecord;

namespace {

bool is_denied(const std::vector<records::Denial>& denials, std::string_view topic,
               records::SessionNumber session) {
  const auto found = std::ranges::lower_bound(denials, topic, {}, &records::Denial::topic);
  return found != denials.end() && found->topic == topic &&
         std::ranges::binary_search(found->sessions, session);
}

std::uint64_t hash_of(const MessageRecord& message, const DurableSession& session) {
  return siphash({session.row.client_hash, session.number.value()}, as_bytes(message.topic.text()));
}

void note_live(const MessageRecord& message, DurableSession& session) {
  if (message.retain && !session.reads.empty() && !planted(Mutant::kRetainedAfterNewer)) {
    session.reads.saw({hash_of(message, session), session.row.next_sequence, message.version});
  }
}

}  // namespace

void Copies::give(DurableSession& session, ByteView record, records::QueuedMessage copy) {
  const records::BodyRef body = needs_.bodies.add(record);
  needs_.bodies.hold(body);
  copy.body = body;
  copy.size_bytes = cost_of(record, copy);
  needs_.delivery.give(session, std::move(copy));
  needs_.bodies.release(body);
}

void Copies::add_body(Published& published, records::QueuedMessage& copy) {
  if (!published.body) {
    published.body = needs_.bodies.add(published.record);
    // Without this reference the body is freed if the first receiver has no room for it.
    needs_.bodies.hold(*published.body);
  }
  copy.body = *published.body;
  copy.size_bytes = cost_of(published.record, copy);
}

void Copies::give_copy(Published& published, DurableSession& session, records::QueuedMessage copy) {
  add_body(published, copy);
  needs_.delivery.give(session, std::move(copy));
}

bool Copies::admits_qos0(DurableSession& session, std::uint64_t bytes) {
  if (SessionDelivery::sends_at_once(session) || has_room_for_qos0(session, bytes)) {
    ++session.row.qos0_taken;
    return true;
  }
  ++session.row.qos0_dropped;
  ++needs_.entry.effects->dropped.queue_full;
  needs_.sessions.touch(session);
  return false;
}

void Copies::deny(DurableSession& session, const MessageRecord& message) {
  Effects& effects = *needs_.entry.effects;
  ++effects.dropped.not_authorized;
  if (effects.traces != nullptr) {
    effects.traces->note_drop({session.row.client_id, {}, message.topic}, "not_authorized");
  }
  // Older versions note a denied message as if it had come live, and all replicas have to agree.
  // It takes no position in the queue, so it also hides its topic from a read that begins next.
  if (!needs_.entry.denials_hide_nothing && !message.was_qos0 && !session.reads.empty()) {
    note_live(message, session);
    needs_.sessions.touch(session);
  }
}

void Copies::give_to_subscribers(const MessageRecord& message, Published& published,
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
    // The front has given such a message to the client.
    if (qos == mqtt::Qos::kAtMostOnce || !may_take(*receiver.session, message)) {
      continue;
    }
    if (receiver.session->is_history()) {
      records::QueuedMessage kept;
      add_body(published, kept);
      needs_.histories.add(*receiver.session, std::move(kept), message.topic);
      continue;
    }
    // A message that is sent at once is checked by the client's node, whose rules may be newer.
    if (!needs_.entry.denials.empty() && !SessionDelivery::sends_at_once(*receiver.session) &&
        is_denied(needs_.entry.denials, message.topic.text(), receiver.session->number)) {
      deny(*receiver.session, message);
      continue;
    }
    records::QueuedMessage copy{.qos = qos,
                                .retain = message.retain && receiver.bits.retain_as_published != 0,
                                .identifiers = std::move(receiver.identifiers)};
    if (message.was_qos0 && !admits_qos0(*receiver.session, cost_of(published.record, copy))) {
      continue;  // So a running read still brings the retained value.
    }
    note_live(message, *receiver.session);
    give_copy(published, *receiver.session, std::move(copy));
  }
}

void Copies::give_retained(DurableSession& session, const records::RetainedBatch& batch,
                           const records::SubscriptionRecord& options) {
  BigEndianReader messages(as_bytes(batch.messages));
  while (messages.left() > 0) {
    const ByteView rest = as_bytes(batch.messages).subspan(messages.offset());
    const auto message = needs_.entry.take_message(messages);
    if (!message) {
      return;
    }
    records::QueuedMessage copy = copy_by(options, *message);
    const bool is_outdated =
        session.reads.is_outdated(batch.filter, hash_of(*message, session), message->version);
    if (copy.qos != mqtt::Qos::kAtMostOnce && !is_outdated) {
      copy.retain = true;  // MQTT-3.3.1-8.
      session.row.qos0_taken += message->was_qos0 ? 1 : 0;
      give(session, rest.first(rest.size() - messages.left()), std::move(copy));
    }
  }
}

}  // namespace godwit::shard
