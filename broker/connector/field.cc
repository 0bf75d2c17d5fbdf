#include "broker/connector/field.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>

namespace godwit::connector {
namespace {

// The names are in the order of Field::Part.
constexpr std::string_view kPlainFields[] = {"id",  "time",   "topic",       "payload",
                                             "qos", "retain", "content_type"};

std::optional<std::string_view> level_of(std::string_view topic, std::uint32_t level) {
  for (; level > 1; --level) {
    const std::size_t slash = topic.find('/');
    if (slash == std::string_view::npos) {
      return std::nullopt;
    }
    topic.remove_prefix(slash + 1);
  }
  return topic.substr(0, topic.find('/'));
}

std::optional<std::string_view> user_property_of(mqtt::PropertiesView all, std::string_view name) {
  mqtt::Property one;
  for (auto walk = all.walk(); walk.next(one);) {
    if (one.is_user_property(name)) {
      return one.value;
    }
  }
  return std::nullopt;
}

}  // namespace

Result<Field> parse_field(std::string_view text) {
  constexpr std::string_view kLevel = "level";
  if (const auto* plain = std::ranges::find(kPlainFields, text); plain != std::end(kPlainFields)) {
    return Field{.part = static_cast<Field::Part>(plain - std::begin(kPlainFields))};
  }
  for (const auto& [prefix, part] :
       {std::pair(std::string_view("property:"), Field::Part::kProperty),
        {"column:", Field::Part::kColumn}}) {
    if (text.starts_with(prefix) && text != prefix) {
      return Field{.part = part, .name = std::string(text.substr(prefix.size()))};
    }
  }
  if (text.starts_with(kLevel)) {
    Field field{.part = Field::Part::kLevel};
    const char* past = text.data() + text.size();
    if (std::from_chars(text.data() + kLevel.size(), past, field.level).ptr == past &&
        field.level > 0) {
      return field;
    }
  }
  return fail(
      Error{fmt::format("must be one of {}, level1, level2, ..., property:NAME or column:NAME",
                        fmt::join(kPlainFields, ", "))});
}

std::optional<std::string_view> value_of(const Field& field, const Outgoing& message,
                                         std::string& scratch) {
  const mqtt::Publish& publish = message.publish;
  switch (field.part) {
    case Field::Part::kId:
      return message.id;
    case Field::Part::kTime:
      scratch = time_text(message.time_milliseconds);
      return scratch;
    case Field::Part::kTopic:
      return publish.topic.text();
    case Field::Part::kPayload:
      return as_text(publish.payload);
    case Field::Part::kQos:
      return publish.qos == mqtt::Qos::kAtMostOnce ? "0" : "1";
    case Field::Part::kRetain:
      return publish.retain ? "true" : "false";
    case Field::Part::kContentType:
      return publish.properties.text(mqtt::PropertyId::kContentType);
    case Field::Part::kLevel:
      return level_of(publish.topic.text(), field.level);
    case Field::Part::kProperty:
      return user_property_of(publish.properties, field.name);
    case Field::Part::kColumn:
      if (const auto found = std::ranges::find(message.columns, field.name, &Column::name);
          found != message.columns.end() && found->value) {
        return *found->value;
      }
  }
  return std::nullopt;
}

std::string time_text(std::uint64_t milliseconds_since_1970) {
  const std::chrono::milliseconds since(static_cast<std::int64_t>(milliseconds_since_1970));
  const auto days = std::chrono::floor<std::chrono::days>(since);
  const std::chrono::year_month_day date{std::chrono::sys_days(days)};
  const std::chrono::hh_mm_ss time(since - days);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     time.hours().count(), time.minutes().count(), time.seconds().count(),
                     time.subseconds().count());
}

}  // namespace godwit::connector
