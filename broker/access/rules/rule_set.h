// A RuleSet holds the operator's rules, and judges one topic by them and by the subject's grant.
// The stored rules come first, in the order of their names, and then those of the file.
//
// A set is immutable once it is shared. The class is pure.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/rules/rule_tree.h"

namespace godwit::access {

class RuleSet {
 public:
  // Without a file, whatever no rule decides is allowed.
  RuleSet() = default;
  explicit RuleSet(std::vector<Rule> of_file);

  // Returns a set that may be changed, in constant time.
  [[nodiscard]] RuleSet next_edition() const;
  // Adds, replaces or removes a stored rule.
  void store(std::string_view name, std::optional<Rule> rule);

  [[nodiscard]] bool allows_all() const { return !has_file_ && stored_.empty(); }
  [[nodiscard]] bool uses_grants() const { return role_rules_ > 0 || !by_attribute_.empty(); }
  [[nodiscard]] bool names_tenants() const { return tenant_rules_ > 0; }
  [[nodiscard]] std::map<std::string, std::string> attributes() const;
  // No pattern is longer.
  [[nodiscard]] std::size_t levels_max() const { return levels_max_; }
  [[nodiscard]] const RuleTree& tree(Action action, bool allow) const {
    return trees_[place_of(action, allow)];
  }
  [[nodiscard]] const RuleTree& denied_filters() const { return denied_filters_; }

  struct Verdict {
    bool is_allowed = false;
    // These are the first rules that apply. Each may be null.
    const Rule* of_operator = nullptr;
    const Permission* of_grant = nullptr;
    std::size_t comparisons = 0;
  };
  [[nodiscard]] Verdict judge(const Subject& subject, const Request& request,
                              mqtt::TopicName topic) const;

 private:
  [[nodiscard]] static std::size_t place_of(Action action, bool allow) {
    return 2 * static_cast<std::size_t>(action) + (allow ? 1 : 0);
  }
  void change(const SharedRule& rule, bool adds);

  bool has_file_ = false;
  SharedMap<SharedRule> stored_;
  Edition edition_{};
  std::array<RuleTree, 4> trees_;
  RuleTree denied_filters_;
  SharedMap<SharedMap<SharedRule>> by_attribute_;  // The inner key is the rank.
  std::size_t role_rules_ = 0;
  std::size_t tenant_rules_ = 0;
  std::size_t levels_max_ = 0;
};

[[nodiscard]] inline bool has_deciding_grant(const Subject& subject) {
  return !subject.principal.grant.empty() && subject.principal.grant->decides();
}

// Returns the first rule of the subject's grant that applies, or null.
[[nodiscard]] const Permission* first_of_grant(const Subject& subject, const Request& request,
                                               mqtt::TopicName topic);

}  // namespace godwit::access
