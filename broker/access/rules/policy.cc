#include "broker/access/rules/policy.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "broker/access/rules/rule.h"
#include "broker/access/rules/rule_parser.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::access {

// Holds the rules in file order, with an index by user name and by client id. If a file has a line
// for each of ten thousand devices, a device is checked only against its own and the common rules.
struct Policy::Rules {
  using Positions = std::vector<std::uint32_t>;

  void add(Rule rule) {
    const auto position = static_cast<std::uint32_t>(rules.size());
    levels_max = std::max(levels_max, rule.pattern.size());
    switch (rule.who) {
      case Rule::Who::kUser:
        of_user[rule.name].push_back(position);
        break;
      case Rule::Who::kClient:
        of_client[rule.name].push_back(position);
        break;
      default:
        common.push_back(position);
    }
    rules.push_back(std::move(rule));
  }

  bool everything_allowed = false;
  bool allows_the_rest = false;  // This is the verdict if no rule applies.
  std::vector<Rule> rules;
  std::map<std::string, Positions, std::less<>> of_user;
  std::map<std::string, Positions, std::less<>> of_client;
  Positions common;
  std::size_t levels_max = 0;
};

namespace {

// Iterates over the rules that concern a subject and an action, in file order.
template <class Rules>
class Concerned {
 public:
  Concerned(const Rules& rules, const Subject& subject, Action action)
      : rules_(rules), subject_(subject), action_(action) {
    positions_ = {find(rules.of_user, subject.principal.user_name),
                  find(rules.of_client, subject.client_id), rules.common};
  }

  // Returns null at the end.
  const Rule* next() {
    while (true) {
      Positions* first = nullptr;
      for (Positions& positions : positions_) {
        if (!positions.empty() && (first == nullptr || positions.front() < first->front())) {
          first = &positions;
        }
      }
      if (first == nullptr) {
        return nullptr;
      }
      const Rule& rule = rules_.rules[first->front()];
      *first = first->subspan(1);
      if (rule.is_about(action_) && rule.concerns(subject_)) {
        return &rule;
      }
    }
  }

 private:
  using Positions = std::span<const std::uint32_t>;

  template <class Map>
  static Positions find(const Map& map, std::string_view name) {
    const auto found = map.find(name);
    return found == map.end() ? Positions{} : Positions{found->second};
  }

  const Rules& rules_;
  const Subject& subject_;
  Action action_;
  std::array<Positions, 3> positions_;
};

using Pattern = std::vector<ResolvedLevel>;

Pattern pattern_of(mqtt::TopicFilter filter) {
  using Kind = ResolvedLevel::Kind;
  Pattern pattern;
  mqtt::TopicLevels levels = filter.levels();
  std::string_view text;
  while (levels.next(text)) {
    pattern.push_back({text == "#"   ? Kind::kHash
                       : text == "+" ? Kind::kPlus
                                     : Kind::kLiteral,
                       text});
  }
  return pattern;
}

// Returns nothing if the rule can match no topic for this subject.
std::optional<Pattern> pattern_of(const Permission& rule, const Subject& subject) {
  Pattern pattern(rule.pattern.size());
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (!resolve(rule, i, subject, pattern[i])) {
      return std::nullopt;
    }
  }
  return pattern;
}

bool ends_open(const Pattern& pattern) { return pattern.back().kind == ResolvedLevel::Kind::kHash; }

// Says whether `outer` matches every topic that `inner` matches.
bool covers(const Pattern& outer, const Pattern& inner) {
  // MQTT-4.7.2-1
  if (outer[0].wildcard() && !inner[0].wildcard() && inner[0].text.starts_with('$')) {
    return false;
  }
  for (std::size_t i = 0; i < outer.size(); ++i) {
    if (outer[i].kind == ResolvedLevel::Kind::kHash) {
      return true;
    }
    if (i >= inner.size() || inner[i].kind == ResolvedLevel::Kind::kHash) {
      return false;
    }
    const bool same = !inner[i].wildcard() && inner[i].text == outer[i].text;
    if (!outer[i].wildcard() && !same) {
      return false;
    }
  }
  // `a` does not cover `a/#`, although `a/#` matches `a`.
  return inner.size() == outer.size();
}

// No rule can name this level, because no valid text contains U+0000.
constexpr std::string_view kFreshLevel{"\0", 1};

// Builds the topic of `length` levels that both patterns match, with kFreshLevel wherever both have
// a wildcard. Returns false if there is no such topic.
bool represent(const Pattern& a, const Pattern& b, std::size_t length, std::string& topic) {
  topic.clear();
  for (std::size_t i = 0; i < length; ++i) {
    // A pattern that is shorter than `length` ends in `#`, which stands for the remaining levels.
    const ResolvedLevel& of_a = a[std::min(i, a.size() - 1)];
    const ResolvedLevel& of_b = b[std::min(i, b.size() - 1)];
    if (!of_a.wildcard() && !of_b.wildcard() && of_a.text != of_b.text) {
      return false;
    }
    if (i > 0) {
      topic.push_back('/');
    }
    topic.append(!of_a.wildcard() ? of_a.text : !of_b.wildcard() ? of_b.text : kFreshLevel);
  }
  // The parent of `/#` is empty and so not a topic. A leading wildcard does not match a topic that
  // begins with `$` (MQTT-4.7.2-1).
  const bool dollar_refused = topic.starts_with('$') && (a[0].wildcard() || b[0].wildcard());
  return !topic.empty() && !dollar_refused;
}

struct Lengths {
  std::size_t from = 1;
  std::size_t to = 0;
};

// Returns the range of level counts, up to `longest`, that both patterns can match.
Lengths common_lengths(const Pattern& a, const Pattern& b, std::size_t longest) {
  Lengths lengths{1, longest};
  for (const Pattern* pattern : {&a, &b}) {
    const bool open = ends_open(*pattern);
    lengths.from = std::max(lengths.from, pattern->size() - (open ? 1 : 0));
    lengths.to = std::min(lengths.to, open ? longest : pattern->size());
  }
  return lengths;
}

// Returns the pattern of the topics that both patterns match, or nothing if there are none.
std::optional<Pattern> intersection(const Pattern& a, const Pattern& b) {
  const Lengths lengths = common_lengths(a, b, std::max(a.size(), b.size()));
  if (std::string topic; lengths.from > lengths.to || !represent(a, b, lengths.to, topic)) {
    return std::nullopt;
  }
  Pattern both;
  for (std::size_t i = 0; i < lengths.to; ++i) {
    // The kinds are ordered from narrow to wide.
    both.push_back(std::ranges::min(a[std::min(i, a.size() - 1)], b[std::min(i, b.size() - 1)], {},
                                    &ResolvedLevel::kind));
  }
  return both;
}

struct Verdicts {
  bool allowed = false;
  bool denied = false;

  [[nodiscard]] bool both() const { return allowed && denied; }
  [[nodiscard]] FilterAccess access() const {
    if (both()) {
      return FilterAccess::kSome;
    }
    return allowed ? FilterAccess::kAll : FilterAccess::kNone;
  }
};

bool has_deciding_grant(const Subject& subject) {
  return !subject.principal.grant.empty() && subject.principal.grant->decides();
}

template <class Rules>
const Rule* first_of_operator(const Rules& rules, const Subject& subject, Action action,
                              mqtt::TopicName topic) {
  Concerned concerned(rules, subject, action);
  const Rule* rule = concerned.next();
  while (rule != nullptr && !matches(*rule, subject, topic)) {
    rule = concerned.next();
  }
  return rule;
}

const Permission* first_of_grant(const Subject& subject, Action action, mqtt::TopicName topic) {
  const std::vector<Permission>& rules = subject.principal.grant->rules;
  const auto found = std::ranges::find_if(rules, [&](const Permission& rule) {
    return rule.is_about(action) && matches(rule, subject, topic);
  });
  return found == rules.end() ? nullptr : &*found;
}

[[gnu::noinline]] bool grant_allows(const Rule* of_operator, const Subject& subject, Action action,
                                    mqtt::TopicName topic) {
  const Grant& grant = subject.principal.grant;
  if ((of_operator != nullptr && !of_operator->allow) || grant.is_unreadable()) {
    return false;
  }
  const Permission* own = first_of_grant(subject, action, topic);
  return grant->is_superuser || (own != nullptr ? own->allow : of_operator != nullptr);
}

template <class Rules>
bool rules_allow(const Rules& rules, const Subject& subject, Action action, mqtt::TopicName topic) {
  const Rule* rule =
      rules.everything_allowed ? nullptr : first_of_operator(rules, subject, action, topic);
  if (has_deciding_grant(subject)) [[unlikely]] {
    return grant_allows(rule, subject, action, topic);
  }
  return rule != nullptr ? rule->allow : rules.allows_the_rest;
}

// The result is exact, because a finite set of topics represents all topics. For a rule R and a
// length n, take the topic t of n levels that both the filter and R match, with a fresh text at
// each level where both have a wildcard. An earlier rule that matches t has wildcards at these
// levels too, and so matches every topic of n levels that the filter and R match. So if R decides
// any topic of that length, it decides t: the verdicts on these t, over all R and n, are all
// verdicts that occur. The default comes last, as a rule that decides everything. All lengths above
// the longest pattern behave alike.
//
// The search ends as soon as both verdicts have been seen, or at the first rule that covers the
// filter, because that rule decides all remaining topics.
template <class Rules>
void search(const Rules& rules, const Subject& subject, const Pattern& wanted, std::size_t longest,
            Verdicts& verdicts) {
  const bool grant_may_differ = has_deciding_grant(subject);
  std::string topic;
  const auto ask = [&](const Pattern& pattern, bool verdict) {
    const Lengths lengths = common_lengths(wanted, pattern, longest);
    for (std::size_t length = lengths.from; length <= lengths.to; ++length) {
      if (!grant_may_differ && (verdict ? verdicts.allowed : verdicts.denied)) {
        return;
      }
      if (represent(wanted, pattern, length, topic)) {
        const auto name = mqtt::TopicName::from_checked(topic);
        const bool allowed = rules_allow(rules, subject, Action::kSubscribe, name);
        (allowed ? verdicts.allowed : verdicts.denied) = true;
      }
    }
  };
  Concerned concerned(rules, subject, Action::kSubscribe);
  while (const Rule* rule = concerned.next()) {
    const std::optional<Pattern> pattern = pattern_of(*rule, subject);
    if (!pattern) {
      continue;
    }
    ask(*pattern, rule->allow);
    if (verdicts.both() || covers(*pattern, wanted)) {
      return;
    }
  }
  ask(wanted, rules.allows_the_rest);
}

// With a grant, one rule of each list decides. So the same argument holds for the part of the
// filter that each rule of the grant matches, and for the whole filter.
template <class Rules>
FilterAccess rules_access(const Rules& rules, const Subject& subject, mqtt::TopicFilter filter) {
  const Pattern wanted = pattern_of(filter);
  const Grant& grant = subject.principal.grant;
  const auto own = grant.empty() ? std::span<const Permission>() : std::span(grant->rules);
  std::size_t longest = std::max(wanted.size(), rules.levels_max) + 1;
  for (const Permission& rule : own) {
    longest = std::max(longest, rule.pattern.size() + 1);
  }
  Verdicts verdicts;
  search(rules, subject, wanted, longest, verdicts);
  for (const Permission& rule : own) {
    const auto pattern =
        rule.subscribe && !verdicts.both() ? pattern_of(rule, subject) : std::nullopt;
    if (const auto part = pattern ? intersection(wanted, *pattern) : std::nullopt) {
      search(rules, subject, *part, longest, verdicts);
    }
  }
  return verdicts.access();
}

// Returns what follows `$dead/REASON/` in a topic or filter that begins with `$dead/`.
std::string_view original_of(std::string_view letter) {
  const std::size_t slash = letter.find('/', mqtt::kDeadPrefix.size());
  return slash == std::string_view::npos ? std::string_view() : letter.substr(slash + 1);
}

template <class Rules>
[[gnu::noinline]] bool judge(const Rules& rules, const Subject& subject, Action action,
                             mqtt::TopicName topic, bool has_dead_letters) {
  bool is_allowed = rules_allow(rules, subject, action, topic);
  if (has_dead_letters && topic.text().starts_with(mqtt::kDeadPrefix)) [[unlikely]] {
    const auto original = mqtt::TopicName::from_checked(original_of(topic.text()));
    is_allowed = is_allowed && action == Action::kSubscribe &&
                 (original.empty() || rules_allow(rules, subject, action, original));
  }
  return is_allowed || subject.is_connector;
}

}  // namespace

Policy::Policy(std::shared_ptr<const Rules> rules) : rules_(std::move(rules)) {}

Result<std::shared_ptr<const Policy>, std::vector<Error>> Policy::parse(
    std::string_view text, std::string_view file_name) {
  auto parsed = parse_rules(text, file_name);
  if (!parsed) {
    return fail(std::move(parsed.error()));
  }
  auto rules = std::make_shared<Rules>();
  for (Rule& rule : *parsed) {
    rules->add(std::move(rule));
  }
  return std::shared_ptr<const Policy>(new Policy(std::move(rules)));
}

std::shared_ptr<const Policy> Policy::allow_all() {
  auto rules = std::make_shared<Rules>();
  rules->everything_allowed = true;
  rules->allows_the_rest = true;
  return std::shared_ptr<const Policy>(new Policy(std::move(rules)));
}

std::shared_ptr<const Policy> Policy::behind(const Policy& first) const {
  auto rules = std::make_shared<Rules>(*first.rules_);
  for (const Rule& rule : rules_->rules) {
    rules->add(rule);
  }
  rules->allows_the_rest = rules_->allows_the_rest;
  return std::shared_ptr<const Policy>(new Policy(std::move(rules)));
}

std::shared_ptr<const Policy> Policy::with_dead_letters(bool are_in_use) const {
  auto policy = std::make_shared<Policy>(*this);
  policy->has_dead_letters_ = are_in_use;
  return policy;
}

std::optional<std::string> Policy::deciding_rule(const Subject& subject, Action action,
                                                 mqtt::TopicName topic) const {
  const std::optional<Decision> made = decision(subject, action, topic);
  return made ? std::optional(made->rule) : std::nullopt;
}

std::optional<Decision> Policy::decision(const Subject& subject, Action action,
                                         mqtt::TopicName topic) const {
  const Grant& grant = subject.principal.grant;
  const Rule* rule = first_of_operator(*rules_, subject, action, topic);
  if (has_deciding_grant(subject) && (rule == nullptr || rule->allow)) {
    if (grant->is_superuser) {
      return Decision{"allow everything", true, {"is_superuser"}};
    }
    if (const Permission* own = first_of_grant(subject, action, topic)) {
      Decision made{line_of(*own), true, sources_of(Rule{*own, Rule::Who::kEveryone, {}}, grant)};
      made.sources.insert(made.sources.begin(), grant->rules_source);
      return made;
    }
    if (rule == nullptr || grant.is_unreadable()) {
      return Decision{"deny what is not listed", true, {grant->rules_source}};
    }
  }
  if (rule == nullptr) {
    return std::nullopt;
  }
  return Decision{line_of(*rule), false, sources_of(*rule, grant)};
}

bool Policy::uses_grants() const {
  return std::ranges::count(rules_->rules, Rule::Who::kRole, &Rule::who) > 0 ||
         !attributes().empty();
}

std::map<std::string, std::string> Policy::attributes() const {
  std::map<std::string, std::string> found;
  for (const Rule& rule : rules_->rules) {
    for (const PatternLevel& level : rule.pattern) {
      if (level.kind == PatternLevel::Kind::kAttribute && !found.contains(level.text)) {
        found.emplace(level.text, line_of(rule));
      }
    }
  }
  return found;
}

bool Policy::allows_all() const { return rules_->everything_allowed; }

bool Policy::authorize(const Subject& subject, Action action, mqtt::TopicName topic) const {
  return (rules_->everything_allowed && subject.principal.grant.empty() &&
          !topic.begins_with_dollar()) ||
         judge(*rules_, subject, action, topic, has_dead_letters());
}

FilterAccess Policy::authorize_filter(const Subject& subject, mqtt::TopicFilter filter) const {
  if ((rules_->everything_allowed && !has_deciding_grant(subject)) || subject.is_connector) {
    return FilterAccess::kAll;
  }
  const FilterAccess access = rules_access(*rules_, subject, filter);
  if (access != FilterAccess::kAll || !has_dead_letters() ||
      !filter.pattern().starts_with(mqtt::kDeadPrefix)) {
    return access;
  }
  // A wildcard at this place also matches the original topics that begin with `$`.
  const std::string_view original = original_of(filter.pattern());
  return original.empty() || original.find_first_of("+#$") == 0
             ? FilterAccess::kSome
             : rules_access(*rules_, subject, mqtt::TopicFilter::from_checked(original));
}

}  // namespace godwit::access
