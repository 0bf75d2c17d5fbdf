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
  if (text.contains("%c") || text.contains("%u")) {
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

bool Permission::has_conditions_for(Action action) const {
  return conditions.qos != Conditions::kAnyQos ||
         (action == Action::kPublish ? conditions.retain != Conditions::kAnyRetain
                                     : conditions.is_exact);
}

bool Permission::applies_to(const Request& request) const {
  if (!is_about(request.action) || !has_conditions_for(request.action)) {
    return is_about(request.action);
  }
  if (!request.qos) {
    return allow == (request.action == Action::kSubscribe);
  }
  const auto has = [](unsigned set, auto value) {
    return (set >> static_cast<unsigned>(value) & 1U) != 0;
  };
  return has(conditions.qos, *request.qos) &&
         (request.action == Action::kPublish
              ? has(conditions.retain, request.retain)
              : !conditions.is_exact || is_same_filter(text_of(pattern), request.filter));
}

std::optional<PatternLevel> placeholder_of_emqx(std::string_view level) {
  using Kind = PatternLevel::Kind;
  constexpr std::string_view kAttribute = "${client_attrs.";
  if (level == "${clientid}" || level == "${username}") {
    return PatternLevel{level == "${clientid}" ? Kind::kClientId : Kind::kUserName, {}};
  }
  if (!level.starts_with(kAttribute) || !level.ends_with('}')) {
    return std::nullopt;
  }
  const std::string_view name =
      level.substr(kAttribute.size(), level.size() - kAttribute.size() - 1);
  return is_attribute_name(name) ? std::optional(PatternLevel{Kind::kAttribute, std::string(name)})
                                 : std::nullopt;
}

bool is_same_filter(std::string_view one, std::string_view other) {
  const auto is_all = [](std::string_view filter) { return filter == "#" || filter == "+/#"; };
  return one == other || (is_all(one) && is_all(other));
}

bool has_stray_placeholder(const std::vector<PatternLevel>& pattern) {
  return std::ranges::any_of(pattern,
                             [](const PatternLevel& level) { return level.text.contains("%{"); });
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
