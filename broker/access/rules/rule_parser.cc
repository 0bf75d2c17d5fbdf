#include "broker/access/rules/rule_parser.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/encoding/plain_text.h"
#include "broker/access/lines.h"

namespace godwit::access {
namespace {

using RuleOrSentence = Result<Rule, std::string>;

// Splits one line into words. Text in double quotes is one word, in which \" and \\ stand for a
// quote and a backslash.
class Words {
 public:
  explicit Words(std::string_view line) : rest_(line) { skip_blanks(); }

  [[nodiscard]] bool empty() const { return rest_.empty(); }
  [[nodiscard]] bool at_comment() const { return rest_.starts_with('#'); }
  [[nodiscard]] std::string_view rest() const { return without_blanks(rest_); }

  // Returns nothing if there is no word left or a quote is not closed.
  std::optional<std::string> next() {
    if (rest_.empty()) {
      return std::nullopt;
    }
    std::optional<std::string> word;
    if (rest_.starts_with('"')) {
      word = next_quoted();
    } else {
      const std::size_t end = rest_.find_first_of(" \t");
      word = std::string(rest_.substr(0, end));
      rest_.remove_prefix(word->size());
    }
    skip_blanks();
    return word;
  }

 private:
  std::optional<std::string> next_quoted() {
    std::string word;
    for (std::size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == '"') {
        rest_.remove_prefix(i + 1);
        return word;
      }
      if (rest_[i] == '\\' && i + 1 < rest_.size()) {
        ++i;
      }
      word.push_back(rest_[i]);
    }
    rest_ = {};
    return std::nullopt;
  }

  void skip_blanks() {
    const std::size_t begin = rest_.find_first_not_of(" \t");
    rest_.remove_prefix(begin == std::string_view::npos ? rest_.size() : begin);
  }

  std::string_view rest_;
};

std::optional<std::string> parse_verdict(Words& words, Rule& rule) {
  const std::string written = words.next().value_or("");
  const std::string word = in_lower_case(written);
  rule.allow = word == "allow";
  if (rule.allow || word == "deny") {
    return std::nullopt;
  }
  const bool is_other_comment = word.starts_with(';') || word.starts_with("//");
  return "a rule begins with allow or deny, not with " + in_quotes(written) +
         (is_other_comment ? " (a comment begins with #)" : "");
}

using NamedWho = std::pair<std::string_view, Rule::Who>;
constexpr NamedWho kNamedWho[] = {{"user", Rule::Who::kUser},
                                  {"client", Rule::Who::kClient},
                                  {"role", Rule::Who::kRole},
                                  {"tenant", Rule::Who::kTenant}};

std::optional<std::string> parse_who(Words& words, Rule& rule) {
  const std::string written = words.next().value_or("");
  const std::string word = in_lower_case(written);
  if (word == "anonymous") {
    rule.who = Rule::Who::kAnonymous;
  } else if (word == "authenticated") {
    rule.who = Rule::Who::kAuthenticated;
  } else if (word == "everyone") {
    rule.who = Rule::Who::kEveryone;
  } else if (const auto* named = std::ranges::find(kNamedWho, word, &NamedWho::first);
             named != std::end(kNamedWho)) {
    rule.who = named->second;
    rule.name = words.next().value_or("");
    if (rule.name.empty()) {
      return in_quotes(word) + " needs a name behind it (with spaces: in double quotes)";
    }
    if (rule.who == Rule::Who::kTenant && rule.name != Rule::kAnyTenant &&
        rule.name.find_first_of("*/+#") != std::string::npos) {
      return "expected the whole name of a tenant, or * for all, not " + in_quotes(rule.name);
    }
  } else {
    return "expected user NAME, client ID, role NAME, tenant NAME, anonymous, authenticated or "
           "everyone, not " +
           in_quotes(written);
  }
  return std::nullopt;
}

std::optional<std::string> parse_what(Words& words, Rule& rule) {
  const std::string written = words.next().value_or("");
  const std::string word = in_lower_case(written);
  rule.publish = word == "publish" || word == "any";
  rule.conditions.is_exact = word == "filter";
  rule.subscribe = word == "subscribe" || word == "any" || rule.conditions.is_exact;
  if (rule.conditions.is_exact && rule.allow) {
    return "only a deny names a filter; an earlier `allow … subscribe` makes an exception to it";
  }
  if (rule.publish || rule.subscribe) {
    return std::nullopt;
  }
  return "expected publish, subscribe or any, not " + in_quotes(written) +
         (rule.name.empty() ? "" : " (a name with spaces stands in double quotes)");
}

std::optional<std::string> parse_topics(Words& words, Rule& rule) {
  const std::optional<std::string> text = words.next();
  if (!text) {
    return "the topics are missing, or a quote is not closed";
  }
  auto pattern = parse_pattern(*text);
  if (!pattern) {
    return pattern.error().text;
  }
  rule.pattern = std::move(*pattern);
  // In other rules such a level is literal text, as the files of earlier versions expect.
  if ((rule.who == Rule::Who::kRole || rule.who == Rule::Who::kTenant) &&
      has_stray_placeholder(rule.pattern)) {
    return in_quotes(*text) + ": %{NAME} stands for a whole level";
  }
  // If this `#` were read as a comment, the rule would deny less than its writer meant.
  if (text->ends_with('/') && words.rest() == "#") {
    return "there is a space in front of the # of the topics";
  }
  if (!words.empty() && !words.at_comment()) {
    return "there is more behind the topics (topics with spaces stand in double quotes)";
  }
  return std::nullopt;
}

// Other brokers give such levels a meaning.
std::string_view doubt_about_level(std::string_view level, bool is_allow) {
  const auto has = [&](std::string_view part) { return level.contains(part); };
  if (has("%{")) {
    return "%{NAME} stands only for a whole level, so it is plain text here";
  }
  if (!is_allow && placeholder_of_emqx(level)) {
    return "${…} is read as a placeholder only in a deny, and not by versions up to 0.3.0; write "
           "%u, %c or %{NAME}";
  }
  std::string lower = in_lower_case(level);
  std::erase(lower, '_');
  if (has("${") || lower == "%u" || lower == "%c" || lower == "$username" || lower == "$clientid" ||
      lower.contains("{username}") || lower.contains("{clientid}")) {
    return "a placeholder such as ${username} is plain text here; write %u, %c or %{NAME} as a "
           "whole level";
  }
  return level == "*" || level == "**" ? "* is plain text; the wildcards are + and #" : "";
}

// In an allow such a level stays plain text, so that an upgrade widens no rights.
void take_foreign_placeholders(Rule& rule) {
  for (PatternLevel& level : rule.pattern) {
    if (auto placeholder = rule.allow ? std::nullopt : placeholder_of_emqx(level.text)) {
      level = *std::move(placeholder);
    }
  }
}

RuleOrSentence parse_rule(Words words) {
  Rule rule;
  for (const auto parse : {parse_verdict, parse_who, parse_what, parse_topics}) {
    if (auto sentence = parse(words, rule)) {
      return fail(std::move(*sentence));
    }
  }
  return rule;
}

}  // namespace

Result<std::vector<Rule>, std::vector<Error>> parse_rules(std::string_view text,
                                                          std::string_view file_name) {
  std::vector<Rule> rules;
  std::vector<Error> errors;
  Lines lines(text);
  std::string_view line;
  while (lines.next(line)) {
    Words words(line);
    if (words.empty() || words.at_comment()) {
      continue;
    }
    RuleOrSentence rule = parse_rule(words);
    if (rule) {
      take_foreign_placeholders(*rule);
      rules.push_back(std::move(*rule));
    } else {
      errors.push_back(error_at(file_name, lines.number(), with_odd_character(rule.error(), line)));
    }
  }
  if (!errors.empty()) {
    return fail(std::move(errors));
  }
  return rules;
}

std::string_view doubt_about_rule(std::string_view line) {
  const RuleOrSentence rule = parse_rule(Words(line));
  if (!rule) {
    return {};
  }
  const std::string& top = rule->pattern.front().text;
  if (top.starts_with("eq ") || (top == "eq" && rule->pattern.size() == 1)) {
    return "eq is a part of the topic here; `deny WHO filter FILTER` refuses exactly one filter";
  }
  for (const PatternLevel& level : rule->pattern) {
    if (const std::string_view doubt = doubt_about_level(level.text, rule->allow); !doubt.empty()) {
      return doubt;
    }
  }
  return {};
}

}  // namespace godwit::access
