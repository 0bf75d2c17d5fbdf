#include "broker/records/commands/dead_letter.h"

namespace godwit::records {

std::optional<std::string> dead_letter_of(const MessageRecord& message, std::string_view reason,
                                          std::string_view client_id, ShardTime time) {
  std::string topic(mqtt::kDeadPrefix);
  topic.append(reason).append("/").append(message.topic.text());
  if (topic.size() > UINT16_MAX) {
    return std::nullopt;
  }
  Bytes properties;
  append(properties, message.properties.raw());
  mqtt::PropertiesWriter writer(properties);
  writer.pair(mqtt::kDeadSessionProperty, client_id);
  writer.pair(mqtt::kDeadTimeProperty, std::to_string(to_milliseconds(time)));
  writer.pair(mqtt::kDeadErrorProperty, "");
  return std::string(shared_record({.tenant = message.tenant,
                                    .topic = mqtt::TopicName::from_checked(topic),
                                    .properties = mqtt::PropertiesView::from_checked(properties),
                                    .payload = message.payload,
                                    .is_ref = message.is_ref}));
}

bool is_made_as_letter(const MessageRecord& message) {
  return message.publisher == 0 &&
         as_text(message.properties.raw()).contains(mqtt::kDeadSessionProperty);
}

}  // namespace godwit::records
