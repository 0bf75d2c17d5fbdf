#include "broker/access/rules/policy.h"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "broker/access/rules/filter_search.h"
#include "broker/access/rules/rule_parser.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::access {

namespace {

// Returns what follows `$dead/REASON/` in a topic or filter that begins with `$dead/`.
std::string_view original_of(std::string_view letter) {
  const std::size_t slash = letter.find('/', mqtt::kDeadPrefix.size());
  return slash == std::string_view::npos ? std::string_view() : letter.substr(slash + 1);
}

[[gnu::noinline]] bool judge(const RuleSet& rules, const Subject& subject, const Request& request,
                             mqtt::TopicName topic, bool has_dead_letters) {
  bool is_allowed = rules.judge(subject, request, topic).is_allowed;
  if (has_dead_letters && topic.text().starts_with(mqtt::kDeadPrefix)) [[unlikely]] {
    const auto original = mqtt::TopicName::from_checked(original_of(topic.text()));
    is_allowed = is_allowed && request.action == Action::kSubscribe &&
                 (original.empty() || rules.judge(subject, request, original).is_allowed);
  }
  return is_allowed || subject.is_connector;
}

}  // namespace

Policy::Policy(std::shared_ptr<const RuleSet> rules) : rules_(std::move(rules)) {}

Result<std::shared_ptr<const Policy>, std::vector<Error>> Policy::parse(
    std::string_view text, std::string_view file_name) {
  auto parsed = parse_rules(text, file_name);
  if (!parsed) {
    return fail(std::move(parsed.error()));
  }
  return std::shared_ptr<const Policy>(new Policy(std::make_shared<RuleSet>(*std::move(parsed))));
}

std::shared_ptr<const Policy> Policy::allow_all() {
  return std::shared_ptr<const Policy>(new Policy(std::make_shared<RuleSet>()));
}

std::shared_ptr<const Policy> Policy::with_stored(const std::vector<StoredRule>& changes) const {
  const auto rules = std::make_shared<RuleSet>(rules_->next_edition());
  for (const StoredRule& change : changes) {
    // The feature level keeps out the rules that only a later version can read.
    auto parsed = parse_rules(change.line, "").value_or(std::vector<Rule>());
    rules->store(change.name,
                 parsed.empty() ? std::nullopt : std::optional(std::move(parsed.front())));
  }
  auto policy = std::make_shared<Policy>(*this);
  policy->rules_ = rules;
  return policy;
}

std::shared_ptr<const Policy> Policy::with_dead_letters(bool are_in_use) const {
  auto policy = std::make_shared<Policy>(*this);
  policy->has_dead_letters_ = are_in_use;
  return policy;
}

std::optional<std::string> Policy::deciding_rule(const Subject& subject, const Request& request,
                                                 mqtt::TopicName topic) const {
  const std::optional<Decision> made = decision(subject, request, topic);
  return made ? std::optional(made->rule) : std::nullopt;
}

std::optional<Decision> Policy::decision(const Subject& subject, const Request& request,
                                         mqtt::TopicName topic) const {
  const Grant& grant = subject.principal.grant;
  const RuleSet::Verdict verdict = rules_->judge(subject, request, topic);
  const Rule* rule = verdict.of_operator;
  if (has_deciding_grant(subject) && (rule == nullptr || rule->allow)) {
    if (grant->is_superuser) {
      return Decision{"allow everything", true, {"is_superuser"}};
    }
    if (const Permission* own = verdict.of_grant) {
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

bool Policy::uses_grants() const { return rules_->uses_grants(); }

bool Policy::names_tenants() const { return rules_->names_tenants(); }

std::map<std::string, std::string> Policy::attributes() const { return rules_->attributes(); }

bool Policy::allows_all() const { return rules_->allows_all(); }

bool Policy::authorize(const Subject& subject, const Request& request,
                       mqtt::TopicName topic) const {
  return (rules_->allows_all() && subject.principal.grant.empty() && !topic.begins_with_dollar()) ||
         judge(*rules_, subject, request, topic, has_dead_letters());
}

FilterAccess Policy::authorize_filter(const Subject& subject, mqtt::TopicFilter filter,
                                      FilterBudget& budget) const {
  if ((rules_->allows_all() && !has_deciding_grant(subject)) || subject.is_connector) {
    return FilterAccess::kAll;
  }
  const FilterAccess access = access_of(*rules_, subject, filter, budget);
  if (access != FilterAccess::kAll || !has_dead_letters() ||
      !filter.pattern().starts_with(mqtt::kDeadPrefix)) {
    return access;
  }
  // A wildcard at this place also matches the original topics that begin with `$`.
  const std::string_view original = original_of(filter.pattern());
  return original.empty() || original.find_first_of("+#$") == 0
             ? FilterAccess::kSome
             : access_of(*rules_, subject, mqtt::TopicFilter::from_checked(original), budget);
}

bool Policy::admits(const Subject& subject, mqtt::TopicFilter filter, mqtt::Qos qos,
                    FilterBudget& budget) const {
  return subject.is_connector || admits_packet(*rules_, subject, filter, qos, budget);
}

}  // namespace godwit::access
