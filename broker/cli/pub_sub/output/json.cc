#include "broker/cli/pub_sub/output/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/client/messages/message_json.h"

namespace godwit::cli {
namespace {

using client::json_name;
using client::json_string;
using Json = nlohmann::ordered_json;

// Deeper levels get no more tabs, so that the output stays proportional to the payload.
constexpr std::size_t kJsonIndentMax = 32;

void add_json_member(std::string& members, std::string_view name, std::string_view value) {
  members += fmt::format("{}{}:{}", members.empty() ? "" : ",", json_string(name), value);
}

// Builds the text by hand: names of user properties may repeat, which the library's objects forbid.
std::string mosquitto_properties(const mqtt::Publish& message) {
  std::string members;
  std::string pairs;
  auto walk = message.properties.walk();
  mqtt::Property property;
  while (walk.next(property)) {
    const mqtt::PropertyType type =
        mqtt::find_property_rule(static_cast<std::uint8_t>(property.id))->type;
    std::string name = json_name(property.id);
    std::ranges::replace(name, '_', '-');
    if (type == mqtt::PropertyType::kStringPair) {
      add_json_member(pairs, property.text, json_string(property.value));
    } else if (type == mqtt::PropertyType::kString || type == mqtt::PropertyType::kBinary) {
      add_json_member(members, name, json_string(property.text));
    } else {
      add_json_member(members, name, std::to_string(property.number));
    }
  }
  if (!pairs.empty()) {
    add_json_member(members, "user-properties", '{' + pairs + '}');
  }
  return members;
}

// The library alone would accept a byte order mark, and would stop reading at a zero byte.
bool is_json(std::string_view text) {
  return !text.starts_with('\xEF') && !text.contains('\0') && Json::accept(text);
}

}  // namespace

std::optional<std::string> mosquitto_json(const mqtt::Publish& message, std::string_view time,
                                          bool embeds_payload) {
  const std::string_view payload = as_text(message.payload);
  if (embeds_payload && !payload.empty() && !is_json(payload)) {
    return std::nullopt;
  }
  std::string members;
  add_json_member(members, "tst", json_string(time));
  add_json_member(members, "topic", json_string(message.topic.text()));
  add_json_member(members, "qos", std::to_string(static_cast<int>(message.qos)));
  add_json_member(members, "retain", message.retain ? "1" : "0");
  add_json_member(members, "payloadlen", std::to_string(payload.size()));
  if (message.qos != mqtt::Qos::kAtMostOnce) {
    add_json_member(members, "mid", std::to_string(message.packet_id.value()));
  }
  if (const std::string properties = mosquitto_properties(message); !properties.empty()) {
    add_json_member(members, "properties", '{' + properties + '}');
  }
  if (payload.empty()) {
    add_json_member(members, "payload", "null");
  } else {
    add_json_member(members, "payload", embeds_payload ? payload : json_string(payload));
  }
  return '{' + members + '}';
}

std::string lay_out_json(std::string_view json, bool pretty) {
  std::string out;
  std::size_t depth = 0;
  const auto break_line = [&] {
    if (pretty) {
      out.append("\n").append(std::min(depth, kJsonIndentMax), '\t');
    }
  };
  bool in_string = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char letter = json[i];
    if (in_string || letter == '"') {
      out += letter;
      if (letter == '\\') {
        out += json[++i];
      }
      in_string = in_string != (letter == '"');
    } else if (letter == '}' || letter == ']') {
      --depth;
      break_line();
      out += letter;
    } else if (letter == '{' || letter == '[' || letter == ',') {
      depth += letter == ',' ? 0 : 1;
      out += letter;
      break_line();
    } else if (letter == ':') {
      out += pretty ? ":\t" : ":";
    } else if (!std::string_view(" \t\r\n").contains(letter)) {
      out += letter;
    }
  }
  return out;
}

}  // namespace godwit::cli
