#include "broker/front/packets/operator_publishes.h"

#include <string>
#include <utility>

#include "broker/front/fanout/sender_stamp.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::front {

std::optional<Objection> OperatorPublishes::objection(const Outline& outline) {
  if (needs_.delays.applies(outline.topic, {})) {
    const auto asked = needs_.delays.read(outline.topic, outline.payload_bytes);
    if (!asked) {
      return Objection{"delay_refused", "The message cannot be delayed: " +
                                            std::string(Delays::explain(asked.error())) + '.'};
    }
    return objection({asked->topic, outline.qos, outline.retain, outline.payload_bytes});
  }
  if (is_broker_topic(outline.topic) || outline.topic.text().starts_with("$share/")) {
    return Objection{"reserved_topic", "Clients may not publish below $SYS/ or $share/."};
  }
  if (needs_.policy.has_dead_letters() && outline.topic.text().starts_with(mqtt::kDeadPrefix)) {
    return Objection{"reserved_topic", "Only the broker publishes below $dead/."};
  }
  return objection_to_broker(outline);
}

std::optional<Objection> OperatorPublishes::objection_to_broker(const Outline& outline) {
  const FrontSettings& settings = needs_.settings;
  if (mqtt::TopicName::check(outline.topic.text(), settings.limits.codec)) {
    return Objection{"too_many_levels", "The topic has more levels than limits.topic_levels_max."};
  }
  if (outline.qos > settings.offers.maximum_qos) {
    return Objection{"qos_not_supported", "The QoS is above mqtt.maximum_qos."};
  }
  if (outline.retain && !settings.offers.retained_messages) {
    return Objection{"retain_not_supported", "mqtt.retained_messages is off."};
  }
  if (session::publish_size(outline.topic, outline.qos, outline.payload_bytes) >
      settings.limits.codec.maximum_packet_size) {
    return Objection{"packet_too_large", "The packet is larger than limits.maximum_packet_size."};
  }
  const bool is_stored = outline.qos != mqtt::Qos::kAtMostOnce || outline.retain;
  return is_stored ? limit_in_the_way(outline) : std::nullopt;
}

std::optional<Objection> OperatorPublishes::limit_in_the_way(const Outline& outline) {
  const PlaceQuery query{
      .topic = std::string(outline.topic.text()),
      .bytes = sizeof(mqtt::Message) + outline.topic.text().size() + outline.payload_bytes};
  const bool has_place = !outline.retain || outline.payload_bytes == 0 ||
                         needs_.retained.place_for(query, needs_.now) != Place::kFull;
  mqtt::Publish publish;
  publish.topic = outline.topic;
  publish.qos = outline.qos;
  publish.retain = outline.retain;
  switch (needs_.acceptance.verdict(
      {Acceptance::From::kOperator, TenantId(), publish, outline.payload_bytes, has_place},
      needs_.now)) {
    case Verdict::kTooLarge:
      return Objection{"too_large_to_replicate",
                       "A cluster does not replicate so large a message."};
    case Verdict::kOverBudget:
      return Objection{"memory_budget", "The node uses more than limits.memory_budget_bytes."};
    case Verdict::kDiskFull:
      return Objection{"disk_full", "The disk has less free space than its reserve."};
    case Verdict::kRetainedFull:
      return Objection{"retained_full",
                       "The retained messages are at limits.retained_messages_max or "
                       "limits.retained_bytes_max."};
    case Verdict::kQueueFull:
      return Objection{"queue_full", "The queue of a subscriber is full, and refuses messages."};
    case Verdict::kShardDown:
    case Verdict::kAccept:
      break;
  }
  return std::nullopt;
}

bool OperatorPublishes::delay(mqtt::Publish publish, std::function<void(bool)>& done) {
  if (needs_.settings.delayed.messages_max == 0 || !needs_.delays.applies(publish.topic, {})) {
    return false;
  }
  const auto asked = needs_.delays.read(publish.topic, publish.payload.size());
  if (!asked) {
    needs_.delays.note(asked.error(), {});
    done(false);
    return true;
  }
  Bytes properties;
  publish.topic = asked->topic;
  needs_.probe.publish_received(publish.qos);
  stamp_sender(publish, {}, needs_.settings, properties);
  const std::string record = needs_.delays.record_of(publish, asked->seconds, nullptr);
  needs_.pending_acks.report_to(needs_.delays.send(publish, record, nullptr, needs_.now),
                                std::move(done));
  return true;
}

void OperatorPublishes::publish(TenantId tenant, const mqtt::Publish& publish,
                                std::function<void(bool)> done) {
  if (tenant != kOwnTenant && delay(publish, done)) {
    return;
  }
  if (!publish.retain || needs_.way_waits.may_route({tenant, publish.topic})) {
    route(tenant, publish, std::move(done));
    return;
  }
  auto later = [this, tenant, copy = mqtt::MessageRef::make(publish, needs_.now),
                done = std::move(done)] {
    route(tenant, mqtt::to_publish(*copy, needs_.now), done);
  };
  needs_.way_waits.wait({tenant, publish.topic}, std::move(later));
}

void OperatorPublishes::route(TenantId tenant, const mqtt::Publish& given,
                              std::function<void(bool)> done) {
  mqtt::Publish publish = given;
  Bytes properties;
  if (tenant != kOwnTenant) {
    if (!is_broker_topic(publish.topic)) {
      needs_.probe.publish_received(publish.qos);
      stamp_sender(publish, {}, needs_.settings, properties);
    }
    needs_.probe.show({}, publish);
  }
  const std::uint64_t number = needs_.pending_acks.next_number();
  const FanoutResult result = needs_.fanout.distribute(
      publish,
      {.tenant = tenant, .received = needs_.now, .ticket = {.whom = FanoutTicket::For::kOperator}});
  if (result.has_pending_ack) {
    needs_.pending_acks.report_to(number, std::move(done));
  } else {
    done(true);
  }
}

}  // namespace godwit::front
