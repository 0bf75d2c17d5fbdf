#include "broker/access/rules/filter_search.h"

#include <algorithm>

#include "broker/access/rules/pattern.h"

namespace godwit::access {

namespace {

bool looks_at_packet(const Permission& rule) { return rule.has_conditions_for(Action::kSubscribe); }

std::span<const Permission> own_rules_of(const Subject& subject) {
  const Grant& grant = subject.principal.grant;
  return grant.empty() || grant->is_superuser ? std::span<const Permission>() : grant->rules;
}

// No pattern has more levels for this subject, even if each of its levels spells a name.
std::size_t longest_for(const RuleSet& rules, const Subject& subject) {
  std::size_t levels = rules.levels_max();
  for (const Permission& rule : own_rules_of(subject)) {
    levels = std::max(levels, rule.pattern.size());
  }
  auto slashes = std::max(std::ranges::count(subject.client_id_in(false), '/'),
                          std::ranges::count(subject.principal.user_name.view(), '/'));
  if (const Grant& grant = subject.principal.grant; !grant.empty()) {
    for (const GrantTerms::Attribute& attribute : grant->attributes) {
      slashes = std::max(slashes, std::ranges::count(attribute.value, '/'));
    }
  }
  return levels * (1 + static_cast<std::size_t>(slashes));
}

// A FilterSearch answers one question about a filter, by looking for topics that decide it.
class FilterSearch {
 public:
  FilterSearch(const RuleSet& rules, const Subject& subject, mqtt::TopicFilter filter,
               FilterBudget& budget)
      : rules_(rules),
        subject_(subject),
        budget_(budget),
        wanted_(pattern_of(filter)),
        longest_(longest_for(rules, subject)) {}

  // Looks for one allowed topic, and for one denied topic.
  FilterAccess access() {
    search(wanted_, {true, false});
    for (const Permission& rule : own_) {
      if (!has_seen(rule.allow) && rule.applies_to(Action::kSubscribe)) {
        // No rule of the operator overturns a deny of the grant.
        for_parts(wanted_, rule, [&](const Pattern& part) {
          rule.allow ? search(part, {true}) : search(part, {});
        });
      }
    }
    if (has_seen(true) && has_seen(false)) {
      return FilterAccess::kSome;
    }
    return has_seen(true) ? FilterAccess::kAll : FilterAccess::kNone;
  }

  bool is_denied_filter() {
    const std::string text = filter_of(wanted_);
    const auto exempts = [&](const Rule& /*allow*/, const Pattern& its) {
      return covers(its, wanted_);
    };
    return any_before(nullptr, rules_.denied_filters(), wanted_,
                      [&](const Rule& deny, const Pattern& its) {
                        return is_same_filter(filter_of(its), text) &&
                               !any_before(&deny, rules_.tree(Action::kSubscribe, true), wanted_,
                                           exempts);
                      }) ||
           budget_.is_spent();
  }

  // Deliveries do not heed conditions. So this looks for a topic that would be delivered although
  // the conditions deny it to this packet. Two rules of the grant decide that, one under each
  // reading.
  bool would_evade(const Request& packet) {
    packet_ = &packet;
    has_denied_ = true;
    for (const Permission& rule : own_) {
      if (rule.applies_to(packet) != rule.applies_to(Action::kSubscribe)) {
        for_parts(wanted_, rule, [&](const Pattern& part) { search_against(rule, part); });
      }
    }
    return has_seen(true);
  }

 private:
  [[nodiscard]] bool has_seen(bool verdict) const {
    return (verdict ? has_allowed_ : has_denied_) || budget_.is_spent();
  }

  std::vector<Pattern> read(const Permission& rule) {
    std::vector<Pattern> readings =
        budget_.is_spent() ? std::vector<Pattern>() : readings_of(rule, subject_);
    budget_.spend(readings.empty() ? 1 : readings.back().size());
    return readings;
  }

  template <class Take>
  void for_parts(const Pattern& whole, const Permission& rule, Take take) {
    for (const Pattern& pattern : read(rule)) {
      if (const auto part = intersection(whole, pattern)) {
        take(*part);
      }
    }
  }

  // Calls `test` with the patterns of the rules that come before `last` and may meet the part. It
  // ends with true when the budget is spent.
  template <class Test>
  bool any_before(const Rule* last, const RuleTree& tree, const Pattern& part, Test test) {
    return !tree.empty() &&
           tree.any_list(subject_, filter_of(part), [&](std::span<const SharedRule> list) {
             budget_.spend(1);
             for (auto rule = list.begin(); rule != list.end() && !budget_.is_spent() &&
                                            (last == nullptr || (*rule)->rank < last->rank);
                  ++rule) {
               if (std::ranges::any_of(read(**rule),
                                       [&](const Pattern& its) { return test(**rule, its); })) {
                 return true;
               }
             }
             return budget_.is_spent();
           });
  }

  // Judges the representatives of two patterns, and gives each verdict to `take`.
  template <class Take>
  void ask(const Pattern& part, const Pattern& pattern, Take take) {
    const Lengths lengths = common_lengths(part, pattern, std::max(longest_, part.size()) + 1);
    for (std::size_t length = lengths.from;
         length <= lengths.to && !(has_seen(true) && has_seen(false)); ++length) {
      budget_.spend(length);
      if (represent(part, pattern, length, topic_)) {
        const auto topic = mqtt::TopicName::from_checked(topic_);
        const auto verdict = rules_.judge(subject_, Action::kSubscribe, topic);
        const bool counts =
            verdict.is_allowed &&
            (packet_ == nullptr || !rules_.judge(subject_, *packet_, topic).is_allowed);
        (counts ? has_allowed_ : has_denied_) = true;
        budget_.spend(verdict.comparisons);
        take(verdict);
      }
    }
  }

  // A rule that matches the part's own representative matches all its topics of that length. So
  // only earlier rules can make a difference.
  void search(const Pattern& part, std::initializer_list<bool> verdicts) {
    const Rule* last = nullptr;
    bool is_covered = true;
    bool grant_denies_all = true;
    ask(part, part, [&](const RuleSet::Verdict& one) {
      is_covered = is_covered && one.of_operator != nullptr;
      last = is_covered && (last == nullptr || last->rank < one.of_operator->rank) ? one.of_operator
                                                                                   : last;
      grant_denies_all = grant_denies_all && one.of_grant != nullptr && !one.of_grant->allow;
    });
    for (const bool verdict : verdicts) {
      if (has_seen(verdict) || grant_denies_all) {
        continue;
      }
      any_before(is_covered ? last : nullptr, rules_.tree(Action::kSubscribe, verdict), part,
                 [&](const Rule& /*rule*/, const Pattern& pattern) {
                   ask(part, pattern, [](const RuleSet::Verdict& /*one*/) {});
                   return has_seen(verdict);
                 });
    }
  }

  // Searches a rule's part, alone and where a rule of the grant says the opposite.
  void search_against(const Permission& rule, const Pattern& part) {
    search(part, {true});
    for (const Permission& other : own_) {
      if (other.allow != rule.allow && !has_seen(true)) {
        for_parts(part, other, [&](const Pattern& both) { search(both, {true}); });
      }
    }
  }

  const RuleSet& rules_;
  const Subject& subject_;
  FilterBudget& budget_;
  const Pattern wanted_;
  const std::span<const Permission> own_ = own_rules_of(subject_);
  const std::size_t longest_;
  const Request* packet_ =
      nullptr;  // With it, only a topic that evades a condition counts as allowed.
  std::string topic_;
  bool has_allowed_ = false;
  bool has_denied_ = false;
};

}  // namespace

FilterAccess access_of(const RuleSet& rules, const Subject& subject, mqtt::TopicFilter filter,
                       FilterBudget& budget) {
  budget.add_filter();
  return FilterSearch(rules, subject, filter, budget).access();
}

bool admits_packet(const RuleSet& rules, const Subject& subject, mqtt::TopicFilter filter,
                   mqtt::Qos qos, FilterBudget& budget) {
  if (!rules.denied_filters().empty() &&
      FilterSearch(rules, subject, filter, budget).is_denied_filter()) {
    return false;
  }
  Request packet(Action::kSubscribe);
  packet.qos = qos;
  packet.filter = filter.pattern();
  return std::ranges::none_of(own_rules_of(subject), looks_at_packet) ||
         !FilterSearch(rules, subject, filter, budget).would_evade(packet);
}

}  // namespace godwit::access
