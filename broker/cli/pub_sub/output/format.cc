#include "broker/cli/pub_sub/output/format.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <utility>

#include "base/encoding/hex.h"
#include "broker/cli/pub_sub/output/json.h"
#include "broker/client/messages/message_json.h"

namespace godwit::cli {
namespace {

constexpr std::string_view kFormatFields = "ACDEFIJPRSUXjlmpqrtx";
constexpr std::string_view kZeroPaddedFields = "AEFSXlmx";
constexpr std::string_view kCutFields = "CIRt";
constexpr std::string_view kStrftimeLetters = "aAbBcCdDeFgGhHIjklmMNpPrRsSTuUVwWxXyYzZ";
constexpr std::size_t kFieldWidthMax = 4'096;

// Consumes the digits at the front of `rest`, if any. Returns false if the number is too large.
bool take_width(std::string_view& rest, std::size_t& width) {
  const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), width);
  rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  return error == std::errc::invalid_argument || (error == std::errc{} && width <= kFieldWidthMax);
}

std::string local_time(MessageFormat::Time time, const std::string& format) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  std::array<char, 128> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format.c_str(), &parts)};
}

std::int64_t nanoseconds_of(MessageFormat::Time time) {
  return std::chrono::nanoseconds(time.time_since_epoch() % std::chrono::seconds(1)).count();
}

// Returns the value of a field that is a property, or an empty text if the message lacks it.
std::string property_text(char field, const mqtt::Publish& message) {
  using Id = mqtt::PropertyId;
  constexpr std::array<std::pair<char, Id>, 8> kIds = {{{'A', Id::kTopicAlias},
                                                        {'C', Id::kContentType},
                                                        {'D', Id::kCorrelationData},
                                                        {'E', Id::kMessageExpiryInterval},
                                                        {'F', Id::kPayloadFormatIndicator},
                                                        {'P', Id::kUserProperty},
                                                        {'R', Id::kResponseTopic},
                                                        {'S', Id::kSubscriptionIdentifier}}};
  const Id id = std::ranges::find(kIds, field, &std::pair<char, Id>::first)->second;
  std::string text;
  auto walk = message.properties.walk();
  mqtt::Property property;
  while (walk.next(property)) {
    if (property.id != id) {
      continue;
    }
    if (id != Id::kUserProperty) {
      return std::string_view("CDR").contains(field) ? std::string(property.text)
                                                     : std::to_string(property.number);
    }
    text += fmt::format("{}{}:{}", text.empty() ? "" : " ", property.text, property.value);
  }
  return text;
}

std::string upper_hex(ByteView bytes) {
  std::string text = to_hex(bytes);
  for (char& digit : text) {
    digit = digit >= 'a' ? static_cast<char>(digit - 'a' + 'A') : digit;
  }
  return text;
}

}  // namespace

MessageFormat MessageFormat::json() {
  MessageFormat format;
  format.parts_ = {{.field = kOwnJson}};
  return format;
}

bool MessageFormat::is_payload_line() const {
  return ends_line_ && parts_.size() == 1 && parts_[0].field == 'p';
}

void MessageFormat::add_text(char letter) {
  if (parts_.empty() || parts_.back().field != kText) {
    parts_.emplace_back();
  }
  parts_.back().text += letter;
}

bool MessageFormat::take_escape(std::string_view& rest) {
  constexpr std::string_view kLetters = "\\0aenrtv";
  constexpr std::string_view kMeanings{"\\\0\a\x1B\n\r\t\v", kLetters.size()};
  if (rest.empty() || !kLetters.contains(rest[0])) {
    return false;
  }
  add_text(kMeanings[kLetters.find(rest[0])]);
  rest.remove_prefix(1);
  return true;
}

bool MessageFormat::take_field(std::string_view& rest) {
  if (rest.starts_with('%')) {
    add_text('%');
    rest.remove_prefix(1);
    return true;
  }
  Part part;
  for (; rest.starts_with('-') || rest.starts_with('0'); rest.remove_prefix(1)) {
    (rest[0] == '-' ? part.pads_right : part.pads_with_zeros) = true;
  }
  if (!take_width(rest, part.width)) {
    return false;
  }
  if (rest.starts_with('.')) {
    rest.remove_prefix(1);
    if (!take_width(rest, part.width_max)) {
      return false;
    }
  }
  if (rest.size() >= 2 && rest[0] == '@' && kStrftimeLetters.contains(rest[1])) {
    part.text = rest.substr(1, 1);
  } else if (rest.empty() || !kFormatFields.contains(rest[0])) {
    return false;
  }
  part.field = rest[0];
  rest.remove_prefix(1 + part.text.size());
  part.pads_with_zeros =
      part.pads_with_zeros && !part.pads_right && kZeroPaddedFields.contains(part.field);
  part.width_max = kCutFields.contains(part.field) ? part.width_max : std::string::npos;
  parts_.push_back(std::move(part));
  return true;
}

Result<MessageFormat> MessageFormat::parse(std::string_view text) {
  MessageFormat format;
  format.parts_.clear();
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t at = text.size() - rest.size();
    const char letter = rest[0];
    rest.remove_prefix(1);
    if (letter != '%' && letter != '\\') {
      format.add_text(letter);
    } else if (!(letter == '%' ? format.take_field(rest) : format.take_escape(rest))) {
      return fail(Error{fmt::format(
          "`{}` at {} means nothing; `%` takes a width up to {} and one of {}%, or @ and a letter "
          "of strftime; `\\` takes one of 0aenrtv\\",
          text.substr(at, text.size() - rest.size() - at + 1), at + 1, kFieldWidthMax,
          kFormatFields)});
    }
  }
  return format;
}

std::optional<std::string> MessageFormat::value_of(const Part& part, const mqtt::Publish& message,
                                                   Time received) const {
  switch (part.field) {
    case kText:
      return part.text;
    case 't':
      return std::string(message.topic.text());
    case 'p':
      return std::string(as_text(message.payload));
    case 'x':
      return to_hex(message.payload);
    case 'X':
      return upper_hex(message.payload);
    case 'l':
      return std::to_string(message.payload.size());
    case 'm':
      return std::to_string(message.packet_id.value());
    case 'q':
      return std::to_string(static_cast<int>(message.qos));
    case 'r':
      return message.retain ? "1" : "0";
    case 'I':
      return local_time(received, "%FT%T%z");
    case 'U':
      return fmt::format("{}.{:09}", std::chrono::system_clock::to_time_t(received),
                         nanoseconds_of(received));
    case '@':
      return part.text == "N" ? fmt::format("{:09}", nanoseconds_of(received))
                              : local_time(received, '%' + part.text);
    case kOwnJson:
      return is_pretty_ ? lay_out_json(client::message_json(message), true)
                        : client::message_json(message);
    case 'j':
    case 'J': {
      const std::string time =
          local_time(received, fmt::format("%FT%T.{:06}%z", nanoseconds_of(received) / 1'000));
      const auto json = mosquitto_json(message, time, part.field == 'J');
      return json ? lay_out_json(*json, is_pretty_) : json;
    }
    default:
      return property_text(part.field, message);
  }
}

bool MessageFormat::append_to(std::string& out, const mqtt::Publish& message, Time received) const {
  const std::size_t before = out.size();
  for (const Part& part : parts_) {
    if (part.field == 'p' && part.width == 0) {
      out += as_text(message.payload);  // The usual case needs no copy in between.
      continue;
    }
    const std::optional<std::string> value = value_of(part, message, received);
    if (!value) {
      out.resize(before);
      return false;
    }
    const std::size_t size = std::min(value->size(), part.width_max);
    const std::size_t padding = std::max(part.width, size) - size;
    out.append(part.pads_right ? 0 : padding, part.pads_with_zeros ? '0' : ' ');
    out.append(*value, 0, size);
    out.append(part.pads_right ? padding : 0, ' ');
  }
  if (ends_line_) {
    out += '\n';
  }
  return true;
}

}  // namespace godwit::cli
