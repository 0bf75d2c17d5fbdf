#include "broker/config/sources/value.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <limits>
#include <nlohmann/json.hpp>

#include "base/encoding/plain_text.h"
#include "base/encoding/whole_number.h"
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
    if (text->contains("\u00A0")) {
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

// Returns the choice as the row spells it.
Result<OptionValue> to_choice(const Option& option, std::string_view text) {
  const std::size_t at = in_lower_case(fmt::format(" {} ", option.choices))
                             .find(in_lower_case(fmt::format(" {} ", text)));
  if (at == std::string::npos || text.contains(' ')) {
    return fail(Error{fmt::format("must be one of {}", bounds_text(option))});
  }
  return std::string(option.choices.substr(at, text.size()));
}

Result<OptionValue> to_text(const Option& option, const Setting& setting) {
  const std::string* text = raw_text(setting.value);
  if (text == nullptr) {
    return fail(Error{"must be text in quotes"});
  }
  if (text->contains('\0')) {
    return fail(Error{"must not contain U+0000"});  // A system call would cut the text there.
  }
  if (option.type == OptionType::kChoice) {
    return to_choice(option, *text);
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
  if ((option.type == OptionType::kText || option.type == OptionType::kTexts) &&
      (text->size() > option.text_bytes_max() || mqtt::find_invalid_utf8(*text))) {
    return fail(Error{fmt::format("must be {}", bounds_text(option))});
  }
  if (option.refuse != nullptr && !option.refuse(*text).empty()) {
    return fail(Error{std::string(option.refuse(*text))});
  }
  if (option.type == OptionType::kFolder && text->empty() &&
      default_value(option) != OptionValue(*text)) {
    return fail(Error{"must name a folder"});
  }
  if (is_path(option.type) && !text->empty() && !setting.base_folder.empty()) {
    return (std::filesystem::path(setting.base_folder) / *text).string();
  }
  return *text;
}

// A flag or a variable gives a list as `a,b`, or in JSON if a text has a comma or begins with `[`.
std::optional<Texts> parse_texts(std::string_view text) {
  if (without_blanks(text).starts_with('[')) {
    const auto list = nlohmann::json::parse(text, nullptr, false);
    if (list.is_array() &&
        std::all_of(list.begin(), list.end(), [](const auto& one) { return one.is_string(); })) {
      return list.get<Texts>();
    }
    return std::nullopt;
  }
  Texts texts;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find(','));
    texts.emplace_back(without_blanks(one));
    text.remove_prefix(std::min(one.size() + 1, text.size()));
  }
  return texts;
}

Result<OptionValue> to_texts(const Option& option, const RawValue& value) {
  std::optional<Texts> texts;
  if (const auto* typed = std::get_if<Texts>(&value)) {
    texts = *typed;
  } else if (const auto* raw = std::get_if<Untyped>(&value)) {
    texts = parse_texts(raw->text);
  }
  if (!texts.has_value()) {
    return fail(Error{R"(must be a list of texts, such as ["a", "b"])"});
  }
  if (texts->size() > kTextsMax) {
    return fail(Error{fmt::format("must be {}", bounds_text(option))});
  }
  for (const std::string& text : *texts) {
    auto one = to_text(option, {.option = {}, .value = text, .origin = {}, .base_folder = {}});
    if (!one) {
      return one;
    }
  }
  return std::move(*texts);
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
  return whole_number<std::int64_t>(text);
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
    case OptionType::kTexts:
      return to_texts(option, setting.value);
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
    std::string operator()(const Texts& texts) const {
      return shown(fmt::format("{}", fmt::join(texts, ", ")));
    }
    std::string operator()(Stands) const { return "a table"; }
  };
  return std::visit(Visitor{}, value);
}

}  // namespace godwit::config
