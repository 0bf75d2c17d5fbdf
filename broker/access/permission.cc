#include "broker/access/permission.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "broker/access/lines.h"
#include "broker/mqtt/text/topic.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::access {
namespace {

// These are the texts of the levels without a name, by their kind.
constexpr std::array<std::string_view, 5> kLevelTexts{"", "+", "#", "%c", "%u"};

std::optional<PatternLevel> parse_level(std::string_view text) {
  using Kind = PatternLevel::Kind;
  if (const auto* found = std::ranges::find(kLevelTexts, text); found != kLevelTexts.end()) {
    return PatternLevel{static_cast<Kind>(found - kLevelTexts.begin()), {}};
  }
  if (text.starts_with("%{") && text.ends_with('}')) {
    if (const std::string_view name = text.substr(2, text.size() - 3); is_attribute_name(name)) {
      return PatternLevel{Kind::kAttribute, std::string(name)};
    }
  }
  if (text.find("%c") != std::string_view::npos || text.find("%u") != std::string_view::npos) {
    return std::nullopt;
  }
  return PatternLevel{Kind::kLiteral, std::string(text)};
}

}  // namespace

Result<std::vector<PatternLevel>> parse_pattern(std::string_view text) {
  if (const auto error = mqtt::TopicFilter::check(text, mqtt::CodecLimits{})) {
    return fail(Error{in_quotes(text) + " is not a topic filter: " + std::string(explain(*error))});
  }
  const auto filter = mqtt::TopicFilter::from_checked(text);
  if (filter.is_shared()) {
    return fail(Error{in_quotes(text) +
                      " names a share: write the topics alone, they count for every share"});
  }
  std::vector<PatternLevel> pattern;
  mqtt::TopicLevels levels = filter.levels();
  std::string_view level;
  while (levels.next(level)) {
    std::optional<PatternLevel> parsed = parse_level(level);
    if (!parsed) {
      return fail(Error{in_quotes(level) + ": %c and %u stand for whole levels"});
    }
    pattern.push_back(std::move(*parsed));
  }
  return pattern;
}

std::string text_of(const std::vector<PatternLevel>& pattern) {
  std::string text;
  for (const PatternLevel& level : pattern) {
    text += &level == pattern.data() ? "" : "/";
    if (level.kind == PatternLevel::Kind::kAttribute) {
      text.append("%{").append(level.text).append("}");
    } else {
      text.append(kLevelTexts.at(static_cast<std::size_t>(level.kind))).append(level.text);
    }
  }
  return text;
}

bool has_stray_placeholder(const std::vector<PatternLevel>& pattern) {
  return std::ranges::any_of(pattern, [](const PatternLevel& level) {
    return level.text.find("%{") != std::string::npos;
  });
}

bool is_attribute_name(std::string_view name) {
  constexpr std::size_t kAttributeNameBytesMax = 64;
  constexpr std::string_view kCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  return !name.empty() && name.size() <= kAttributeNameBytesMax &&
         name.find_first_not_of(kCharacters) == std::string_view::npos;
}

// This runs for each delivery, and find_first_of would call memchr for each character.
bool has_topic_characters(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return c == '/' || c == '+' || c == '#'; });
}

}  // namespace godwit::access
