#include "broker/connector/session/letter.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/mqtt/text/connector_names.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::connector {

std::string valid_start_of(std::string_view text, std::size_t bytes_max) {
  std::string start(text.substr(0, bytes_max));
  for (std::size_t at = 0;
       const auto wrong = mqtt::find_invalid_utf8(std::string_view(start).substr(at));) {
    at += *wrong;
    start.at(at) = '?';
  }
  return start;
}

std::string presentable(std::string_view text) {
  constexpr std::size_t kBytesMax = 500;
  std::string line = valid_start_of(text, kBytesMax);
  std::ranges::replace_if(line, [](unsigned char one) { return one < ' '; }, ' ');
  return line;
}

Letter::Letter(std::string_view topic, mqtt::PropertiesView properties, const Cause& cause)
    : topic_(valid_start_of(fmt::format("{}{}/{}", mqtt::kDeadPrefix, cause.reason, topic),
                            UINT16_MAX)) {
  append(properties_, properties.raw());
  mqtt::PropertiesWriter writer(properties_);
  writer.pair(mqtt::kDeadSessionProperty, cause.client_id);
  writer.pair(mqtt::kDeadTimeProperty, std::to_string(cause.milliseconds_since_1970));
  writer.pair(mqtt::kDeadErrorProperty, presentable(cause.error));
}

mqtt::Publish Letter::with(ByteView payload) const {
  return {.topic = mqtt::TopicName::from_checked(topic_),
          .payload = payload,
          .properties = mqtt::PropertiesView::from_checked(properties_),
          .qos = mqtt::Qos::kAtLeastOnce};
}

}  // namespace godwit::connector
