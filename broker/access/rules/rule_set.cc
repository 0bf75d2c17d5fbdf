#include "broker/access/rules/rule_set.h"

#include <algorithm>
#include <utility>

#include "base/encoding/big_endian.h"
#include "broker/access/rules/pattern.h"

namespace godwit::access {

RuleSet::RuleSet(std::vector<Rule> of_file) : has_file_(true) {
  for (std::size_t position = 0; position < of_file.size(); ++position) {
    Bytes rank{std::byte{0xFF}};  // No name has this byte, because names are UTF-8.
    put_big_endian(rank, position, 4);
    of_file[position].rank = as_text(rank);
    change(std::make_shared<const Rule>(std::move(of_file[position])), true);
  }
}

RuleSet RuleSet::next_edition() const {
  RuleSet next = *this;
  next.edition_ = Edition{static_cast<std::uint64_t>(edition_) + 1};
  return next;
}

void RuleSet::store(std::string_view name, std::optional<Rule> rule) {
  SharedRule& kept = stored_.change(name, edition_);
  if (kept != nullptr) {
    change(kept, false);
  }
  if (!rule) {
    return stored_.erase(name, edition_);
  }
  rule->rank = name;
  kept = std::make_shared<const Rule>(*std::move(rule));
  change(kept, true);
}

void RuleSet::change(const SharedRule& rule, bool adds) {
  for (const Action action : {Action::kPublish, Action::kSubscribe}) {
    if (rule->is_about(action)) {
      RuleTree& its =
          rule->conditions.is_exact ? denied_filters_ : trees_[place_of(action, rule->allow)];
      adds ? its.add(rule, edition_) : its.remove(rule, edition_);
    }
  }
  for (const PatternLevel& level : rule->pattern) {
    if (level.kind != PatternLevel::Kind::kAttribute) {
      continue;
    }
    SharedMap<SharedRule>& naming = by_attribute_.change(level.text, edition_);
    if (adds) {
      naming.change(rule->rank, edition_) = rule;
    } else if (naming.erase(rule->rank, edition_); naming.empty()) {
      by_attribute_.erase(level.text, edition_);
    }
  }
  if (rule->who == Rule::Who::kRole) {
    role_rules_ = adds ? role_rules_ + 1 : role_rules_ - 1;
  } else if (rule->who == Rule::Who::kTenant) {
    tenant_rules_ = adds ? tenant_rules_ + 1 : tenant_rules_ - 1;
  }
  levels_max_ = std::max(levels_max_, rule->pattern.size());
}

std::map<std::string, std::string> RuleSet::attributes() const {
  std::map<std::string, std::string> found;
  by_attribute_.any_of([&](const std::string& name, const SharedMap<SharedRule>& naming) {
    naming.any_of([&](std::string_view /*rank*/, const SharedRule& rule) {
      return found.emplace(name, line_of(*rule)).second;
    });
    return false;
  });
  return found;
}

RuleSet::Verdict RuleSet::judge(const Subject& subject, const Request& request,
                                mqtt::TopicName topic) const {
  Verdict verdict;
  const Rule*& first = verdict.of_operator;
  const auto find_earlier = [&](std::span<const SharedRule> list) {
    for (auto rule = list.begin();
         rule != list.end() && (first == nullptr || (*rule)->rank < first->rank); ++rule) {
      ++verdict.comparisons;
      if (matches(**rule, subject, topic)) {
        first = rule->get();
        break;
      }
    }
    return false;
  };
  for (const bool allow : {true, false}) {
    tree(request.action, allow).any_list(subject, topic.text(), find_earlier);
  }
  verdict.is_allowed = first != nullptr ? first->allow : !has_file_;
  if (has_deciding_grant(subject) && (first == nullptr || first->allow)) [[unlikely]] {
    const Grant& grant = subject.principal.grant;
    verdict.of_grant = grant->is_superuser ? nullptr : first_of_grant(subject, request, topic);
    verdict.comparisons += grant->rules.size();
    verdict.is_allowed = verdict.of_grant != nullptr
                             ? verdict.of_grant->allow
                             : grant->is_superuser || (first != nullptr && !grant.is_unreadable());
  }
  return verdict;
}

const Permission* first_of_grant(const Subject& subject, const Request& request,
                                 mqtt::TopicName topic) {
  const std::vector<Permission>& rules = subject.principal.grant->rules;
  const auto found = std::ranges::find_if(rules, [&](const Permission& rule) {
    return rule.applies_to(request) && matches(rule, subject, topic);
  });
  return found == rules.end() ? nullptr : &*found;
}

}  // namespace godwit::access
