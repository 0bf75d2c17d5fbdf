// A RuleTree finds the rules that concern a subject and may match a topic or filter, without a look
// at most others. It branches by whom a rule names, and then by the levels of its pattern. A rule
// stays in the first branch on that path that has room, so a few rules are a plain list.
//
// Copies share their branches (shared_map.h). The class is pure, and private to the room.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "base/containers/shared_map.h"
#include "broker/access/rules/rule.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::access {

using SharedRule = std::shared_ptr<const Rule>;

class RuleTree {
 public:
  void add(const SharedRule& rule, Edition edition) { change(rule, true, edition); }
  // The tree must have the rule.
  void remove(const SharedRule& rule, Edition edition) { change(rule, false, edition); }
  [[nodiscard]] bool empty() const { return size_ == 0; }

  // Calls `test` with lists of rules, each in the order of their ranks, until it returns true.
  template <class Test>
  bool any_list(const Subject& subject, std::string_view filter, const Test& test) const {
    const auto in = [&](const Branch* branch) {
      return any_in(branch, mqtt::TopicLevels(filter), test);
    };
    const Principal& who = subject.principal;
    if (empty() || in(&everyone_) || in(who.anonymous() ? &anonymous_ : &authenticated_) ||
        in(users_.find(who.user_name.view()))) {
      return !empty();
    }
    if (!clients_.empty()) {
      const std::string_view seen = subject.client_id_in(has_allows_);
      const std::string_view own = subject.client().id;
      if (in(clients_.find(own)) || (seen != own && in(clients_.find(seen)))) {
        return true;
      }
    }
    if (!tenants_.empty() && any_of_tenant(subject.client().tenant, in)) [[unlikely]] {
      return true;
    }
    if (who.grant.empty()) {
      return false;
    }
    if (roles_.size() < who.grant->roles.size()) {
      return roles_.any_of([&](std::string_view role, const Branch& its) {
        return who.grant->has_role(role) && in(&its);
      });
    }
    return std::ranges::any_of(who.grant->roles,
                               [&](std::string_view role) { return in(roles_.find(role)); });
  }

 private:
  static constexpr std::size_t kRulesInBranch = 4;  // A rule that cannot go deeper exceeds it.
  static constexpr std::string_view kAnyLevel = "+";

  struct Branch {
    std::vector<SharedRule> rules;
    SharedMap<Branch> below;
  };
  struct Change;

  void change(const SharedRule& rule, bool adds, Edition edition);

  template <class In>
  [[gnu::noinline]] bool any_of_tenant(std::string_view tenant, const In& in) const {
    return !tenant.empty() && (in(tenants_.find(tenant)) || in(tenants_.find(Rule::kAnyTenant)));
  }

  template <class Test>
  static bool any_in(const Branch* branch, const mqtt::TopicLevels& levels, const Test& test) {
    return branch != nullptr && ((!branch->rules.empty() && test(std::span(branch->rules))) ||
                                 (!branch->below.empty() && any_below(*branch, levels, test)));
  }

  template <class Test>
  static bool any_below(const Branch& branch, const mqtt::TopicLevels& levels, const Test& test) {
    mqtt::TopicLevels rest = levels;
    std::string_view level;
    if (!rest.next(level)) {
      return false;
    }
    if (level != kAnyLevel && level != "#") {
      return any_in(branch.below.find(level), rest, test) ||
             any_in(branch.below.find(kAnyLevel), rest, test);
    }
    return branch.below.any_of([&](std::string_view /*key*/, const Branch& one) {
      return any_in(&one, level == "#" ? levels : rest, test);
    });
  }

  std::size_t size_ = 0;
  bool has_allows_ = false;  // A tree has only allows, or only denies.
  Branch everyone_;
  Branch anonymous_;
  Branch authenticated_;
  SharedMap<Branch> users_;
  SharedMap<Branch> clients_;
  SharedMap<Branch> roles_;
  SharedMap<Branch> tenants_;
};

}  // namespace godwit::access
