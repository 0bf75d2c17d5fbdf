#include "broker/config/sources/value.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <filesystem>
#include <limits>

#include "base/encoding/plain_text.h"
#include "broker/config/address.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::config {
namespace {

const std::string* raw_text(const RawValue& value) {
  if (const auto* text = std::get_if<std::string>(&value)) {
    return text;
  }
  if (const auto* raw = std::get_if<Untyped>(&value)) {
    return &raw->text;
  }
  return nullptr;
}

// Parses sizes such as "64 MiB", "64MiB" and "65536".
std::optional<std::int64_t> parse_bytes(std::string_view text) {
  struct Unit {
    std::string_view name;
    unsigned shift;
  };
  constexpr std::array kUnits = {Unit{"KiB", 10}, Unit{"MiB", 20}, Unit{"GiB", 30},
                                 Unit{"TiB", 40}};
  unsigned shift = 0;
  for (const Unit& unit : kUnits) {
    if (in_lower_case(text).ends_with(in_lower_case(unit.name))) {
      shift = unit.shift;
      text.remove_suffix(unit.name.size());
      if (text.ends_with(' ')) {
        text.remove_suffix(1);
      }
      break;
    }
  }
  const std::optional<std::int64_t> number = parse_integer(text);
  if (!number.has_value() || *number < 0) {
    return std::nullopt;
  }
  if (*number > (std::numeric_limits<std::int64_t>::max() >> shift)) {
    return std::nullopt;
  }
  return *number << shift;
}

Result<OptionValue> to_boolean(const RawValue& value) {
  if (const bool* truth = std::get_if<bool>(&value)) {
    return *truth;
  }
  if (const auto* raw = std::get_if<Untyped>(&value)) {
    if (in_lower_case(raw->text) == "true") {
      return true;
    }
    if (in_lower_case(raw->text) == "false") {
      return false;
    }
  }
  return fail(Error{std::holds_alternative<std::string>(value)
                        ? "must be true or false without quotes"
                        : "must be true or false"});
}

Result<OptionValue> to_number(const Option& option, const RawValue& value) {
  if (option.takes_auto && raw_text(value) != nullptr &&
      in_lower_case(*raw_text(value)) == "auto") {
    return kAutoNumber;
  }
  std::optional<std::int64_t> number;
  if (const auto* typed = std::get_if<std::int64_t>(&value)) {
    number = *typed;
  } else if (option.type == OptionType::kBytes && raw_text(value) != nullptr) {
    number = parse_bytes(*raw_text(value));
  } else if (const auto* raw = std::get_if<Untyped>(&value)) {
    number = parse_integer(raw->text);
  }
  if (const std::string* text = raw_text(value); text != nullptr && !number.has_value()) {
    if (text->find("\u00A0") != std::string::npos) {
      return fail(Error{"must be a number without a non-breaking space in it"});
    }
    if (option.type != OptionType::kBytes && parse_integer(*text).has_value()) {
      return fail(Error{"must be a whole number without quotes"});
    }
  }
  if (!number.has_value() && option.takes_auto) {
    return fail(Error{"must be a whole number or \"auto\""});
  }
  if (!number.has_value()) {
    return fail(Error{option.type == OptionType::kBytes
                          ? "must be a number of bytes, such as 65536 or \"64 KiB\""
                          : "must be a whole number"});
  }
  if (*number < option.min || *number > option.max) {
    return fail(Error{fmt::format("must be {}", bounds_text(option))});
  }
  return *number;
}

bool is_choice(std::string_view choices, std::string_view text) {
  if (text.empty() || text.find(' ') != std::string_view::npos) {
    return false;
  }
  return fmt::format(" {} ", choices).find(fmt::format(" {} ", text)) != std::string::npos;
}

Result<OptionValue> to_text(const Option& option, const Setting& setting) {
  const std::string* text = raw_text(setting.value);
  if (text == nullptr) {
    return fail(Error{"must be text in quotes"});
  }
  if (text->find('\0') != std::string::npos) {
    return fail(Error{"must not contain U+0000"});  // A system call would cut the text there.
  }
  if (option.type == OptionType::kChoice) {
    if (std::string choice = in_lower_case(*text); is_choice(option.choices, choice)) {
      return choice;
    }
    return fail(Error{fmt::format("must be one of {}", bounds_text(option))});
  }
  constexpr std::size_t kAddressBytesMax = 64;  // An IPv6 address with brackets and port has 47.
  if (option.type == OptionType::kAddress && text->size() > kAddressBytesMax) {
    return fail(Error{"must be HOST:PORT"});
  }
  if (option.type == OptionType::kAddress && !(option.name == "http.bind" && *text == kHttpOff)) {
    if (const auto parsed = parse_bind(*text); !parsed) {
      return fail(parsed.error());
    }
  }
  if (option.type == OptionType::kText &&
      (text->size() > kTextBytesMax || mqtt::find_invalid_utf8(*text))) {
    return fail(Error{fmt::format("must be {}", bounds_text(option))});
  }
  if (option.refuse != nullptr && !option.refuse(*text).empty()) {
    return fail(Error{std::string(option.refuse(*text))});
  }
  if (option.type == OptionType::kFolder && text->empty()) {
    return fail(Error{"must name a folder"});
  }
  if (is_path(option.type) && !text->empty() && !setting.base_folder.empty()) {
    return (std::filesystem::path(setting.base_folder) / *text).string();
  }
  return *text;
}

// Quotes the text for a message, and shortens it if it is long.
std::string shown(std::string_view text) {
  constexpr std::size_t kShownMax = 100;
  return text.size() <= kShownMax
             ? quoted_text(text)
             : fmt::format("{}… ({} bytes)", quoted_text(text.substr(0, kShownMax)), text.size());
}

}  // namespace

std::optional<std::int64_t> parse_integer(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size()) {
    return std::nullopt;
  }
  return number;
}

Result<OptionValue> to_option_value(const Option& option, const Setting& setting) {
  switch (option.type) {
    case OptionType::kBoolean:
      return to_boolean(setting.value);
    case OptionType::kInteger:
    case OptionType::kSeconds:
    case OptionType::kBytes:
      return to_number(option, setting.value);
    case OptionType::kChoice:
    case OptionType::kAddress:
    case OptionType::kText:
    case OptionType::kPath:
    case OptionType::kFolder:
      return to_text(option, setting);
  }
  return fail(Error{"has no type"});
}

std::string described(const RawValue& value) {
  struct Visitor {
    std::string operator()(bool truth) const { return truth ? "true" : "false"; }
    std::string operator()(std::int64_t number) const { return fmt::format("{}", number); }
    std::string operator()(double number) const { return fmt::format("{}", number); }
    std::string operator()(const std::string& text) const { return shown(text); }
    std::string operator()(const Untyped& raw) const { return shown(raw.text); }
    std::string operator()(Stands) const { return "a table"; }
  };
  return std::visit(Visitor{}, value);
}

}  // namespace godwit::config
