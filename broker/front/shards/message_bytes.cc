#include "broker/front/shards/message_bytes.h"

#include <algorithm>

#include "base/check.h"
#include "broker/mqtt/message.h"

namespace godwit::front {

std::string to_record(const mqtt::Message& message, TenantId tenant, Instant now) {
  records::MessageRecord record{.tenant = tenant,
                                .topic = message.topic(),
                                .properties = message.properties(),
                                .payload = message.payload(),
                                .qos = message.qos(),
                                .retain = message.retain(),
                                .version = message.retained_version()};
  if (message.expiry_interval_seconds()) {
    record.lifetime = std::chrono::duration_cast<std::chrono::milliseconds>(
        std::max(Duration::zero(), message.deadline() - now));
  }
  return std::string(records::shared_record(record));
}

std::string to_record(const mqtt::Publish& publish, TenantId tenant, std::uint64_t publisher,
                      const Ordering& ordering) {
  return std::string(to_shared_record(publish, tenant, publisher, ordering));
}

SharedText to_shared_record(const mqtt::Publish& publish, TenantId tenant, std::uint64_t publisher,
                            const Ordering& ordering) {
  records::MessageRecord record{.tenant = tenant,
                                .topic = publish.topic,
                                .payload = publish.payload,
                                .qos = publish.qos,
                                .retain = publish.retain,
                                .publisher = publisher,
                                .epoch = ordering.epoch,
                                .stamp = ordering.stamp,
                                .supersedes = ordering.supersedes};
  if (publish.message_expiry_interval) {
    record.lifetime = std::chrono::seconds(*publish.message_expiry_interval);
  }
  // The record leaves out the properties that apply only to the hop to this broker.
  mqtt::MessageRef without_those;
  if (!publish.properties.raw().empty()) {
    mqtt::Publish without_payload = publish;  // The payload would be copied for nothing.
    without_payload.payload = {};
    without_those = mqtt::MessageRef::make(without_payload, Instant());
    record.properties = without_those->properties();
  }
  return records::shared_record(record);
}

records::MessageRecord read_record(std::string_view record) {
  BigEndianReader reader(as_bytes(record));
  const auto message = records::take_record(reader);
  CHECK(message.has_value());
  return *message;
}

mqtt::Publish to_publish(const records::MessageRecord& record, std::chrono::milliseconds age) {
  mqtt::Publish publish;
  publish.topic = record.topic;
  publish.payload = record.payload;
  publish.properties = record.properties;
  publish.qos = record.qos;
  publish.retain = record.retain;
  publish.retained_version = record.version;
  if (record.lifetime) {
    // MQTT-3.3.2-6, E-075: the interval is reduced by the whole seconds waited, but not below 0.
    const auto left = std::chrono::ceil<std::chrono::seconds>(*record.lifetime - age);
    publish.message_expiry_interval =
        static_cast<std::uint32_t>(std::max<std::int64_t>(0, left.count()));
  }
  return publish;
}

}  // namespace godwit::front
