#include "broker/front/packets/delays.h"

#include <charconv>

#include "broker/front/fanout/publish_source.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

struct DelayFaultRow {
  std::string_view label;
  std::string_view sentence;
};
// The rows are in the order of Delays::Fault.
constexpr DelayFaultRow kDelayFaults[] = {
    {"invalid", "the topic of a delayed message is $delayed/SECONDS/TOPIC, with a whole number"},
    {"too_long", "the delay is longer than delayed.seconds_max"},
    {"level", "delayed messages need feature level 4"},
    {"full", "the delayed messages are at delayed.messages_max or delayed.bytes_max"}};

}  // namespace

Delays::Delays(const Needs& needs, MetricSheet& metrics)
    : needs_(needs),
      accepted_(metrics.add({MetricKind::kCounter, "godwit_delayed_received_total",
                             "Delayed messages that were sent to their shards."})) {
  for (std::size_t fault = 0; fault < refused_.size(); ++fault) {
    refused_.at(fault) =
        &metrics.add({MetricKind::kCounter, "godwit_delayed_refused_total",
                      "Delayed messages that were refused.", "reason", kDelayFaults[fault].label});
  }
}

bool Delays::is_on(std::string_view client_id) const {
  if (needs_.settings.delayed.messages_max == 0) {
    needs_.log.client_event(
        LogLevel::kWarn, "delayed_off",
        {{"client", client_id},
         {"detail",
          "a topic below $delayed/ is an ordinary one; for a delay, set delayed.messages_max"}});
  }
  return needs_.settings.delayed.messages_max != 0;
}

Result<Delays::Asked, Delays::Fault> Delays::read(mqtt::TopicName topic, std::size_t bytes) const {
  const DelayedLimits& limits = needs_.settings.delayed;
  const std::string_view rest = topic.text().substr(mqtt::kDelayedPrefix.size());
  std::uint32_t seconds = 0;
  const auto [end, error] = std::from_chars(rest.begin(), rest.end(), seconds);
  const std::string_view tail(end, rest.end());
  if (error == std::errc::invalid_argument || tail.size() < 2 || tail.front() != '/' ||
      tail.substr(1).starts_with(mqtt::kDelayedPrefix)) {
    return fail(Fault::kInvalid);
  }
  if (error != std::errc() || seconds > limits.seconds_max) {
    return fail(Fault::kTooLong);
  }
  if (needs_.settings.shards.is_clustered && !needs_.settings.shards.has_versions) {
    return fail(Fault::kLevel);
  }
  if (stored_.messages + under_way_.messages >= limits.messages_max ||
      stored_.bytes + under_way_.bytes + records::kDelayedListedBytes + tail.size() + bytes >
          limits.bytes_max) {
    return fail(Fault::kFull);
  }
  return Asked{seconds, mqtt::TopicName::from_checked(tail.substr(1))};
}

std::string_view Delays::explain(Fault fault) {
  return kDelayFaults[static_cast<std::size_t>(fault)].sentence;
}

void Delays::note(Fault fault, std::string_view client_id) {
  refused_.at(static_cast<std::size_t>(fault))->increment();
  needs_.log.client_event(LogLevel::kWarn, "delayed_refused",
                          {{"client", client_id}, {"detail", explain(fault)}});
}

// Like a retained value at QoS 0, the message needs the shard of its topic and no queue.
Verdict Delays::verdict(Acceptance::Question asked, Instant now) const {
  mqtt::Publish stored = asked.publish;
  stored.qos = mqtt::Qos::kAtMostOnce;
  stored.retain = true;
  return needs_.acceptance.verdict(
      {asked.from, asked.tenant, stored, asked.payload_bytes, asked.has_place, asked.through}, now);
}

std::string Delays::record_of(const mqtt::Publish& publish, std::uint32_t seconds,
                              const SessionSlot* author) {
  records::Delay delay{.kind = records::Delayed::kByBroker, .seconds = seconds};
  std::string plain;
  if (author == nullptr) {
    plain = to_record(publish, TenantId(), 0);
  } else {
    const session::Session& session = author->session;
    plain = to_record(publish, session.key.tenant, client_hash(session.key, needs_.settings));
    delay = {session.is_connector ? records::Delayed::kByBroker : records::Delayed::kByClient,
             !session.by_certificate,
             seconds,
             session.key.client_id.view(),
             session.principal.user_name.view(),
             session.principal.grant.encoded()};
  }
  const Bytes bytes = delay.bytes();
  records::MessageRecord record = read_record(plain);
  record.delay = bytes;
  record.was_qos0 = publish.qos == mqtt::Qos::kAtMostOnce;
  record.qos = std::max(publish.qos, mqtt::Qos::kAtLeastOnce);
  accepted_.increment();
  return std::string(records::shared_record(record).view());
}

std::uint64_t Delays::send(const mqtt::Publish& publish, const std::string& record,
                           Connection* connection, Instant now) {
  const PublishSource source{.tenant = read_record(record).tenant,
                             .publisher = connection == nullptr ? nullptr : connection->slot()};
  ShardPublisher::Source from{.author = source.author(), .routed = now};
  std::uint64_t number = 0;
  if (connection == nullptr || publish.qos == mqtt::Qos::kAtMostOnce) {
    number = needs_.pending_acks.add_without_client(1, record.size());
  } else {
    from.connection = number_of(needs_.settings.self, connection->id);
    number = needs_.pending_acks.add(
        *connection, {.type = publish.qos == mqtt::Qos::kAtLeastOnce ? mqtt::PacketType::kPuback
                                                                     : mqtt::PacketType::kPubrec,
                      .packet_id = publish.packet_id,
                      .parts = 1,
                      .bytes = record.size()});
  }
  needs_.shards.enqueue(needs_.shards.shard_of(source.tenant, publish.topic), record,
                        {ShardWaiter::Kind::kPublish, number}, from);
  const std::uint64_t bytes = records::kDelayedListedBytes + record.size();
  under_way_.add({1, bytes});
  needs_.pending_acks.then(
      [this, bytes] { under_way_ = {under_way_.messages - 1, under_way_.bytes - bytes}; });
  return number;
}

}  // namespace godwit::front
