#include "broker/admin/api/connectors/letter.h"

#include <algorithm>
#include <charconv>
#include <vector>

#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {
namespace {

// Earlier properties of the same name are the publisher's.
std::string_view take_last_property(std::vector<mqtt::Property>& all, std::string_view name) {
  const auto last = std::find_if(all.rbegin(), all.rend(), [&](const mqtt::Property& one) {
    return one.is_user_property(name);
  });
  if (last == all.rend()) {
    return {};
  }
  const std::string_view value = last->value;
  all.erase(std::next(last).base());
  return value;
}

}  // namespace

DeadLetter DeadLetter::read(ByteView record) {
  BigEndianReader reader(record);
  DeadLetter letter;
  letter.whole = records::take_record(reader).value();
  if (std::string_view rest = letter.whole.topic.text(); rest.starts_with(mqtt::kDeadPrefix)) {
    rest.remove_prefix(mqtt::kDeadPrefix.size());
    letter.reason = rest.substr(0, rest.find('/'));
    letter.topic = rest.substr(std::min(rest.size(), letter.reason.size() + 1));
  }
  std::vector<mqtt::Property> all;
  auto walk = letter.whole.properties.walk();
  for (mqtt::Property one; walk.next(one);) {
    all.push_back(one);
  }
  letter.session = take_last_property(all, mqtt::kDeadSessionProperty);
  letter.error = take_last_property(all, mqtt::kDeadErrorProperty);
  const std::string_view time = take_last_property(all, mqtt::kDeadTimeProperty);
  std::from_chars(time.data(), time.data() + time.size(), letter.time_milliseconds);
  mqtt::PropertiesWriter writer(letter.properties);
  for (const mqtt::Property& one : all) {
    writer.add(one);
  }
  return letter;
}

bool DeadLetter::can_be_retried() const {
  constexpr std::size_t kUncutBytesMax = UINT16_MAX - 4;  // A topic is cut between characters.
  return reason != "invalid_topic" && reason != "invalid_size" && !topic.empty() &&
         !session.empty() && session != mqtt::kDeadLetterSession &&
         whole.topic.text().size() <= kUncutBytesMax;
}

std::string DeadLetter::as_original(ByteView payload) const {
  return std::string(
      records::shared_record({.topic = mqtt::TopicName::from_checked(topic),
                              .properties = mqtt::PropertiesView::from_checked(properties),
                              .payload = payload}));
}

std::string DeadLetter::as_letter(ByteView payload) const {
  constexpr std::uint64_t kAnyPublisher = 1;  // Even a full queue takes a letter that has one.
  return std::string(records::shared_record({.topic = whole.topic,
                                             .properties = whole.properties,
                                             .payload = payload,
                                             .publisher = kAnyPublisher}));
}

}  // namespace godwit::admin
