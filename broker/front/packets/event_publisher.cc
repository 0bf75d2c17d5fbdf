#include "broker/front/packets/event_publisher.h"

#include <cstdint>
#include <string>

namespace godwit::front {

void EventPublisher::publish_slice() {
  const std::uint64_t deliveries_end =
      needs_.long_fanouts.deliveries() + needs_.settings.turn.deliveries_max;
  for (std::size_t count = 0; count < kEventsPerTurnMax && can_publish(); ++count) {
    const ClientEvents::Event event = needs_.events.take();
    publish(event);
    event.run_followers();
    if (needs_.long_fanouts.deliveries() >= deliveries_end) {
      return;
    }
  }
}

void EventPublisher::publish(const ClientEvents::Event& event) {
  if (event.topic.size() > UINT16_MAX) {
    needs_.events.count(false);
    return;
  }
  mqtt::Publish message;
  message.topic = mqtt::TopicName::from_checked(event.topic);
  message.payload = as_bytes(event.payload);
  message.qos = mqtt::lower(mqtt::Qos::kAtLeastOnce, needs_.settings.offers.maximum_qos);
  if (needs_.publishes.objection_to_broker(
          {.topic = message.topic, .qos = message.qos, .payload_bytes = event.payload.size()})) {
    needs_.events.count(false);
    return;
  }
  const std::size_t unanswered_before = unanswered_++;
  needs_.publishes.publish(event.tenant, message, [this](bool is_safe) {
    --unanswered_;
    needs_.events.count(is_safe);
  });
  if (unanswered_ > unanswered_before) {
    // PendingAcks frees its entries in order, so an event counts until all before it are answered.
    unconfirmed_bytes_ += event.bytes();
    needs_.pending_acks.then([this, bytes = event.bytes()] { unconfirmed_bytes_ -= bytes; });
  }
}

void EventPublisher::stop(Instant now) {
  if (needs_.settings.client_events) {
    give_up_at_ = now + kStopGrace;
  }
}

void EventPublisher::give_up() {
  give_up_at_ = kNever;
  has_given_up_ = true;
  // The metric ends with the process, so the log has the number too.
  if (const std::size_t count = needs_.events.drop_all() + unanswered_; count > 0) {
    needs_.log.warn("client_events_dropped", {{"events", std::to_string(count)}});
  }
}

}  // namespace godwit::front
