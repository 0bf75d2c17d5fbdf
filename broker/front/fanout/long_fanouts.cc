#include "broker/front/fanout/long_fanouts.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {

[[gnu::noinline]] void LongFanouts::add(Receivers& receivers, mqtt::MessageRef message,
                                        const FanoutTicket& ticket) {
  waiting_.push_back({std::exchange(receivers, {}), std::move(message), ticket});
  probe_->fanout_sliced();
  probe_->waiting_fanouts_changed(waiting_.back().bytes());
}

[[gnu::noinline]] bool LongFanouts::waits_for(mqtt::TopicName topic) const {
  return std::any_of(waiting_.begin(), waiting_.end(), [&](const Waiting& waiting) {
    return waiting.message->topic().text() == topic.text();
  });
}

[[gnu::flatten]] std::optional<FanoutTicket> LongFanouts::advance(Instant now) {
  if (waiting_.empty()) {
    return std::nullopt;
  }
  Waiting& oldest = waiting_.front();
  // MQTT-3.3.2-5: an expired message is dropped. E-076: a message with an expiry interval of 0
  // still goes to every receiver that can take it at once.
  if (oldest.message->expired(now) && oldest.message->expiry_interval_seconds() != 0U) {
    drop_expired(oldest.receivers, mqtt::to_publish(*oldest.message, now));
    return end_oldest();
  }
  layouts_.begin(oldest.message, oldest.receivers.size(), now);
  Receiver receiver;
  for (std::size_t left = slice_; left > 0; --left) {
    if (!oldest.receivers.next(receiver)) {
      return end_oldest();
    }
    if (oldest.all_asked_again) {
      receiver.bits.all_topics_allowed = 0;
    }
    deliver(receiver, layouts_);
  }
  return std::nullopt;
}

FanoutTicket LongFanouts::end_oldest() {
  const FanoutTicket ticket = waiting_.front().ticket;
  probe_->waiting_fanouts_changed(-waiting_.front().bytes());
  waiting_.pop_front();
  ++done_;
  return ticket;
}

[[gnu::cold, gnu::noinline]] void LongFanouts::drop_expired(Receivers& receivers,
                                                            const mqtt::Publish& publish) {
  std::int64_t count = 0;
  for (Receiver receiver; receivers.next(receiver);) {
    const SessionSlot* slot = sessions_->find(receiver.subscriber, receiver.generation);
    if (slot != nullptr && !comes_from_shard(*slot, publish, receiver.bits.granted_qos())) {
      ++count;
    }
  }
  probe_->message_dropped(DropReason::kExpired, count);
}

void LongFanouts::deliver(const Receiver& receiver, PublishLayouts& layouts) {
  ++deliveries_;
  SessionSlot* const slot = sessions_->find(receiver.subscriber, receiver.generation);
  if (slot == nullptr) {
    return;
  }
  const mqtt::Publish& publish = layouts.publish();
  if (comes_from_shard(*slot, publish, receiver.bits.granted_qos())) {
    // The session gets the message from its shard, unless the message was sent there before the
    // session subscribed. Then only a retained read brings it, so the read must not skip it.
    if (planted(Mutant::kLiveHidesRetained) && slot->retained_reads != nullptr) {
      retained_->saw_live(*slot, publish);
    }
    return;
  }
  if (publish.retain && slot->retained_reads != nullptr) {
    retained_->saw_live(*slot, publish);
  }
  delivery_->deliver(*slot,
                     {.qos = mqtt::lower(publish.qos, receiver.bits.granted_qos()),
                      .retain = publish.retain && receiver.bits.retain_as_published != 0,
                      .all_topics_allowed = receiver.bits.all_topics_allowed != 0,
                      .identifiers = receiver.identifiers},
                     layouts);
}

void LongFanouts::authorize_again() {
  for (Waiting& waiting : waiting_) {
    waiting.all_asked_again = true;
  }
}

}  // namespace godwit::front
