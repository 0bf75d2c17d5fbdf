#include "broker/config/sources/toml_cause.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding/plain_text.h"
#include "broker/config/options/table.h"

namespace godwit::config {
namespace {

// The line does not say which table it is in, but options with the same key have the same type.
const Option* option_with_key(std::string_view name) {
  const std::string key = in_lower_case(name.substr(name.rfind('.') + 1));
  for (const Option& option : options()) {
    if (key_of(option) == key) {
      return &option;
    }
  }
  return nullptr;
}

std::string cause_in_quoted_value(std::string_view value) {
  const std::size_t closing = value.find(value.front(), 1);
  if (closing == std::string_view::npos) {
    return "the closing quote is missing";
  }
  if (value.front() == '"' && value.substr(0, closing).contains('\\')) {
    return "a backslash in double quotes begins an escape; write it twice, or use single quotes";
  }
  const std::string_view behind = without_blanks(value.substr(closing + 1));
  if (!behind.empty() && !behind.starts_with('#')) {
    return "only a comment may follow the value, and a comment begins with #";
  }
  return {};
}

std::string cause_in_bare_value(std::string_view name, std::string_view value) {
  if (value.find_first_of(';') != std::string_view::npos || value.ends_with(',') ||
      value.contains(" //")) {
    return "only a comment may follow the value, and a comment begins with #";
  }
  const Option* option = option_with_key(name);
  if (option == nullptr) {
    return "text stands in straight quotes (\"), and a switch is true or false";
  }
  const std::string_view key = key_of(*option);
  switch (option->type) {
    case OptionType::kBoolean:
      return fmt::format("{} must be true or false, in lower case", key);
    case OptionType::kInteger:
    case OptionType::kSeconds:
      return fmt::format("{} must be a whole number without unit, separators or leading zeros",
                         key);
    case OptionType::kBytes:
      return fmt::format("a size with a unit stands in straight quotes: {} = \"64 MiB\"", key);
    default:
      return fmt::format("text stands in straight quotes: {} = \"...\"", key);
  }
}

}  // namespace

std::string cause_of_toml_error(std::string_view line) {
  line = without_blanks(line);
  if (line.starts_with(';') || line.starts_with("//")) {
    return "a comment begins with #";
  }
  const std::string_view code = without_blanks(line.substr(0, line.find('#')));
  if (const std::string_view odd = odd_character_in(code); !odd.empty()) {
    return std::string(odd);
  }
  if (code.empty() || code.starts_with('[')) {
    return {};
  }
  const std::size_t equals = code.find('=');
  if (equals == std::string_view::npos) {
    return "an option is written as name = value";
  }
  const std::string_view name = without_blanks(code.substr(0, equals));
  const std::string_view value = without_blanks(line.substr(equals + 1));
  if (name.empty() || name.find_first_of(" \t") != std::string_view::npos) {
    return "an option is written as name = value, and its name has no spaces";
  }
  if (value.empty() || value.starts_with('#')) {
    return "the value is missing; empty text is written as \"\"";
  }
  if (value.starts_with('"') || value.starts_with('\'')) {
    return cause_in_quoted_value(value);
  }
  // The parser explains tables and lists itself, but [::1]:1883 is text.
  if (value.starts_with('{') || (value.starts_with('[') && !value.starts_with("[:"))) {
    return {};
  }
  return cause_in_bare_value(name, without_blanks(code.substr(equals + 1)));
}

}  // namespace godwit::config
