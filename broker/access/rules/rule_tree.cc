#include "broker/access/rules/rule_tree.h"

#include <algorithm>

namespace godwit::access {

struct RuleTree::Change {
  const SharedRule& rule;
  bool adds;
  Edition edition;

  // In a deny, a placeholder may stand for several levels.
  [[nodiscard]] bool can_pass(std::size_t depth) const {
    return depth < rule->pattern.size() && rule->pattern[depth].kind != PatternLevel::Kind::kHash &&
           (rule->allow || !rule->pattern[depth].is_placeholder());
  }

  void apply(Branch& branch, std::size_t depth) const {
    const auto place = std::ranges::lower_bound(branch.rules, rule->rank, {}, &Rule::rank);
    if (adds && (branch.rules.size() < kRulesInBranch || !can_pass(depth))) {
      branch.rules.insert(place, rule);
    } else if (!adds && place != branch.rules.end() && *place == rule) {
      branch.rules.erase(place);
    } else {
      const PatternLevel& level = rule->pattern.at(depth);
      apply(branch.below, level.kind == PatternLevel::Kind::kLiteral ? level.text : kAnyLevel,
            depth + 1);
    }
  }

  void apply(SharedMap<Branch>& branches, std::string_view key, std::size_t depth) const {
    Branch& branch = branches.change(key, edition);
    apply(branch, depth);
    if (branch.rules.empty() && branch.below.empty()) {
      branches.erase(key, edition);
    }
  }
};

void RuleTree::change(const SharedRule& rule, bool adds, Edition edition) {
  size_ = adds ? size_ + 1 : size_ - 1;
  has_allows_ = rule->allow;
  const Change one{rule, adds, edition};
  switch (rule->who) {
    case Rule::Who::kUser:
      return one.apply(users_, rule->name, 0);
    case Rule::Who::kClient:
      return one.apply(clients_, rule->name, 0);
    case Rule::Who::kRole:
      return one.apply(roles_, rule->name, 0);
    case Rule::Who::kTenant:
      return one.apply(tenants_, rule->name, 0);
    case Rule::Who::kAnonymous:
      return one.apply(anonymous_, 0);
    case Rule::Who::kAuthenticated:
      return one.apply(authenticated_, 0);
    case Rule::Who::kEveryone:
      return one.apply(everyone_, 0);
  }
}

}  // namespace godwit::access
