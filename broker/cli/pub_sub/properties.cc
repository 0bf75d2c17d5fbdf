#include "broker/cli/pub_sub/properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>

#include "base/encoding/plain_text.h"
#include "broker/mqtt/codec/properties.h"
#include "broker/mqtt/text/topic.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::cli {
namespace {

constexpr std::array<std::string_view, 11> kPropertyPackets = {
    "connect",   "publish",     "puback",     "pubrec", "pubrel", "pubcomp",
    "subscribe", "unsubscribe", "disconnect", "auth",   "will"};
constexpr std::size_t kPropertyBytesMax = 65'535;

bool names_packet(std::string_view word) {
  return std::ranges::find(kPropertyPackets, in_lower_case(word)) != kPropertyPackets.end();
}

// A GivenProperty is one parsed -D. The views in `property` point into the flag's text.
struct GivenProperty {
  std::string packet;
  std::string name;
  mqtt::Property property;
};

// Mosquitto's names are those of the standard, in lower case and with hyphens.
const mqtt::PropertyRule* find_property_named(std::string_view name) {
  for (const mqtt::PropertyRule& rule : mqtt::property_rules()) {
    std::string spelt = in_lower_case(rule.name);
    std::ranges::replace(spelt, ' ', '-');
    if (spelt == name) {
      return &rule;
    }
  }
  return nullptr;
}

bool is_mqtt_string(std::string_view text) {
  return text.size() <= kPropertyBytesMax && !mqtt::find_invalid_utf8(text);
}

Result<void> read_property_value(const mqtt::PropertyRule& rule, GivenProperty& given) {
  mqtt::Property& property = given.property;
  const std::string_view text = property.text;
  if (rule.type == mqtt::PropertyType::kBinary) {
    if (text.size() > kPropertyBytesMax) {
      return fail(Error{fmt::format("{} is longer than 65535 bytes", given.name)});
    }
  } else if (rule.type == mqtt::PropertyType::kString ||
             rule.type == mqtt::PropertyType::kStringPair) {
    if (!is_mqtt_string(text) || !is_mqtt_string(property.value)) {
      return fail(Error{fmt::format("{} is longer than 65535 bytes or not UTF-8", given.name)});
    }
    if (rule.is_topic && mqtt::TopicName::check(text, client::ClientLimits{}.codec)) {
      return fail(Error{fmt::format("{} is empty or has a wildcard", given.name)});
    }
  } else {
    const auto [end, error] =
        std::from_chars(text.data(), text.data() + text.size(), property.number);
    if (error != std::errc{} || end != text.data() + text.size() ||
        property.number < rule.minimum || property.number > rule.maximum) {
      return fail(Error{
          fmt::format("{} is a number from {} to {}", given.name, rule.minimum, rule.maximum)});
    }
  }
  return {};
}

// Moves the next word from `rest` to `word`. Returns false if it is the last word.
bool take_property_word(std::string_view& rest, std::string_view& word) {
  const std::size_t end = rest.find(kPropertyWordSeparator);
  word = rest.substr(0, end);
  rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
  return end != std::string_view::npos;
}

Result<GivenProperty> read_property(std::string_view text) {
  std::string_view rest = text;
  std::string_view packet;
  std::string_view name = "user-property";
  mqtt::Property property;
  take_property_word(rest, packet);
  if (names_packet(packet)) {
    bool is_whole = take_property_word(rest, name);
    property.text = rest;
    if (in_lower_case(name) == "user-property") {
      is_whole = is_whole && take_property_word(rest, property.text);
      property.value = rest;
    }
    if (!is_whole) {
      return fail(Error{"-D takes PACKET PROPERTY VALUE, or PACKET user-property NAME VALUE"});
    }
  } else if (const std::size_t equals = text.find('='); equals != std::string_view::npos) {
    packet = "publish";
    property.text = text.substr(0, equals);
    property.value = text.substr(equals + 1);
  } else {
    return fail(Error{fmt::format("`{}` is no NAME=VALUE", text)});
  }
  GivenProperty given{in_lower_case(packet), in_lower_case(name), property};
  const mqtt::PropertyRule* rule = find_property_named(given.name);
  if (rule == nullptr) {
    return fail(Error{fmt::format("MQTT 5 has no property `{}`", name)});
  }
  given.property.id = rule->id;
  if (auto read = read_property_value(*rule, given); !read) {
    return fail(std::move(read.error()));
  }
  return given;
}

// Each overload returns false for a property that it cannot send.
bool set_property(const GivenProperty& given, client::ClientSettings& settings) {
  using Id = mqtt::PropertyId;
  const mqtt::Property& property = given.property;
  const bool connects = given.packet == "connect";
  if (connects && property.id == Id::kUserProperty) {
    settings.user_properties.push_back({std::string(property.text), std::string(property.value)});
  } else if (connects && property.id == Id::kSessionExpiryInterval) {
    settings.session_expiry_seconds = property.number;
  } else if (connects && property.id == Id::kReceiveMaximum) {
    settings.limits.receive_maximum = static_cast<std::uint16_t>(property.number);
  } else if (connects && property.id == Id::kMaximumPacketSize) {
    settings.limits.codec.maximum_packet_size = std::min(property.number, mqtt::kPacketSizeCeiling);
  } else if (given.packet == "will" && property.id == Id::kWillDelayInterval && settings.will) {
    settings.will->delay_seconds = property.number;
  } else {
    return false;
  }
  return true;
}

bool set_property(const GivenProperty& given, PubCommand& command) {
  using Id = mqtt::PropertyId;
  const mqtt::Property& property = given.property;
  if (given.packet != "publish") {
    return set_property(given, command.connection.settings);
  }
  switch (property.id) {
    case Id::kUserProperty:
      command.user_properties.push_back({std::string(property.text), std::string(property.value)});
      return true;
    case Id::kMessageExpiryInterval:
      command.message_expiry_seconds = property.number;
      return true;
    case Id::kPayloadFormatIndicator:
    case Id::kContentType:
    case Id::kResponseTopic:
    case Id::kCorrelationData:
      if (mqtt::PropertiesView::from_checked(command.properties).find(property.id)) {
        return false;
      }
      mqtt::PropertiesWriter(command.properties).add(property);
      return true;
    default:
      return false;
  }
}

bool set_property(const GivenProperty& given, SubCommand& command) {
  if (given.packet == "subscribe" &&
      given.property.id == mqtt::PropertyId::kSubscriptionIdentifier) {
    command.subscription_identifier = given.property.number;
    return true;
  }
  return set_property(given, command.connection.settings);
}

template <class PubOrSub>
Result<void> apply_each_property(const std::vector<std::string>& texts, PubOrSub& command,
                                 std::string_view its_own) {
  for (const std::string& text : texts) {
    const auto given = read_property(text);
    if (!given) {
      return fail(given.error());
    }
    if (!mqtt::is_v5(command.connection.settings.version)) {
      return fail(Error{"properties need MQTT 5.0"});
    }
    if (!set_property(*given, command)) {
      return fail(Error{fmt::format(
          "cannot send `{} {}`. These can be sent, each once but for user-property: {}; connect "
          "user-property, session-expiry-interval, receive-maximum, maximum-packet-size; will "
          "will-delay-interval, with --will-topic",
          given->packet, given->name, its_own)});
    }
  }
  return {};
}

}  // namespace

std::size_t property_word_count(std::span<const char* const> words) {
  if (words.size() < 2 || !names_packet(words[0])) {
    return 0;
  }
  return std::min<std::size_t>(words.size(), in_lower_case(words[1]) == "user-property" ? 4 : 3);
}

Result<void> apply_properties(const std::vector<std::string>& texts, PubCommand& command) {
  return apply_each_property(texts, command,
                             "publish user-property, content-type, correlation-data, "
                             "message-expiry-interval, payload-format-indicator, response-topic");
}

Result<void> apply_properties(const std::vector<std::string>& texts, SubCommand& command) {
  return apply_each_property(texts, command, "subscribe subscription-identifier");
}

}  // namespace godwit::cli
