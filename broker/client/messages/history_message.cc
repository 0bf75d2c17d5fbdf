#include "broker/client/messages/history_message.h"

#include <array>
#include <charconv>

#include "broker/mqtt/text/history.h"

namespace godwit::client {

HistoryMessage read_history_message(const mqtt::Publish& packet) {
  constexpr std::size_t kBeforeName = 3;  // A user property begins with an id and a size.
  std::array<mqtt::Property, 2> last{};
  mqtt::Property one;
  for (auto walk = packet.properties.walk(); walk.next(one);) {
    if (one.id == mqtt::PropertyId::kUserProperty) {
      last = {last[1], one};
    }
  }
  HistoryMessage message;
  mqtt::Publish original = packet;
  if (last[1].text == mqtt::kHistoryPositionProperty) {
    message.position = last[1].value;
    message.is_end =
        last[0].text == mqtt::kHistoryMarkProperty && last[0].value == mqtt::kMarkOfEnd;
    std::from_chars(last[0].value.begin(), last[0].value.end(),
                    message.time_milliseconds.emplace());
    // The front may have put properties of its own behind these two, such as an identifier.
    const ByteView raw = packet.properties.raw();
    const auto before = static_cast<std::size_t>(as_bytes(last[0].text).data() - raw.data());
    original.properties = mqtt::PropertiesView::from_checked(
        raw.first(last[0].text.empty() ? 0 : before - kBeforeName));
  }
  const std::string_view topic = packet.topic.text();
  const std::size_t start = topic.find('/', mqtt::kHistoryPrefix.size());
  const std::size_t rest = start == std::string_view::npos ? start : topic.find('/', start + 1);
  if (rest != std::string_view::npos) {
    original.topic = mqtt::TopicName::from_checked(topic.substr(rest + 1));
    message.original = original;
  }
  return message;
}

Bytes properties_for_marks() {
  Bytes properties;
  mqtt::PropertiesWriter(properties).pair(mqtt::kHistoryMarkProperty, "yes");
  return properties;
}

}  // namespace godwit::client
