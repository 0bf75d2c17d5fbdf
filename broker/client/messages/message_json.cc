#include "broker/client/messages/message_json.h"

#include <nlohmann/json.hpp>

#include "base/encoding/base64.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::client {
namespace {

using Json = nlohmann::ordered_json;

void add_property(Json& object, const mqtt::Property& property) {
  const std::string name = json_name(property.id);
  switch (property.id) {
    case mqtt::PropertyId::kUserProperty:
      // User properties are a list, because names may repeat and their order matters.
      object["user_properties"].push_back({property.text, property.value});
      return;
    case mqtt::PropertyId::kSubscriptionIdentifier:
      object["subscription_identifiers"].push_back(property.number);
      return;
    case mqtt::PropertyId::kCorrelationData:
      object[name + "_base64"] = to_base64(as_bytes(property.text));
      return;
    case mqtt::PropertyId::kContentType:
    case mqtt::PropertyId::kResponseTopic:
      object[name] = property.text;
      return;
    default:
      object[name] = property.number;
      return;
  }
}

}  // namespace

std::string json_name(mqtt::PropertyId id) {
  std::string name(mqtt::find_property_rule(static_cast<std::uint8_t>(id))->name);
  for (char& letter : name) {
    letter = letter == ' ' ? '_' : letter;
    letter = letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
  }
  return name;
}

std::string json_string(std::string_view text) {
  return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string message_json(const mqtt::Publish& message) {
  Json object;
  object["topic"] = message.topic.text();
  object["qos"] = static_cast<int>(message.qos);
  object["retain"] = message.retain;
  const std::string_view text = as_text(message.payload);
  if (mqtt::find_invalid_utf8(text)) {
    object["payload_base64"] = to_base64(message.payload);
  } else {
    object["payload"] = text;
  }
  auto walk = message.properties.walk();
  mqtt::Property property;
  while (walk.next(property)) {
    add_property(object, property);
  }
  if (message.message_expiry_interval) {  // A stored message has it only in this field.
    object["message_expiry_interval"] = *message.message_expiry_interval;
  }
  return object.dump();
}

}  // namespace godwit::client
