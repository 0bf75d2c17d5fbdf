// Policy decides whether a subject may perform an action on a topic. All authorization uses it.
//
// A Policy is immutable once parsed, cheap to copy, and shared by all threads. It is consulted at
// subscribe, publish, live delivery, retained delivery, session resume, QoS 2 release, will and
// shared delivery (docs/operations/access.md). The default is deny, so an empty policy denies
// everything.
//
// Each line is a rule, and the first rule that applies decides:
//
//   # allow or deny   who              what        topics
//   allow             user dashboard   subscribe   #
//   allow             everyone         any         devices/%c/#
//   deny              client probe-7   publish     alarms/+
//
// "who" is one of `user NAME`, `client ID`, `role NAME`, `tenant NAME`, `tenant *`, `anonymous`,
// `authenticated`, `everyone`.
// "what" is one of `publish`, `subscribe` (which also covers delivery), `any`, and in a deny
// `filter`, which refuses a SUBSCRIBE with exactly this filter. %c stands for the client id, %u for
// the user name and %{NAME} for an attribute, each as a whole level (pattern.h).
//
// The rules of the subject's grant are a second such list. If either list denies, the action is
// denied. Otherwise it is allowed if either list allows it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/access/principal.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::access {

// Summarizes a policy's decisions for all topics that a filter can match.
enum class FilterAccess : std::uint8_t {
  kAll,   // Every topic is allowed: delivery needs no check.
  kSome,  // The decision may depend on the topic: check each delivery.
  kNone,  // No topic is allowed: refuse the SUBSCRIBE.
};

// Says for people why an action is allowed or denied.
struct Decision {
  std::string rule;  // This is a line as in a file.
  bool is_of_grant = false;
  std::vector<std::string> sources = {};  // The rule rests on these claims of the grant.
};

// Bounds the work on the filters of one packet or session. The unit is the comparison of a rule
// with a topic. Once it is spent, a filter counts as FilterAccess::kSome.
class FilterBudget {
 public:
  static constexpr std::int64_t kMax = 250'000;
  static constexpr std::int64_t kPerFilter = 256;

  // Each filter brings a little, so that any number of ordinary ones pass.
  void add_filter() { left_ = std::min(left_ + kPerFilter, kMax); }
  void spend(std::size_t work) { left_ -= static_cast<std::int64_t>(work); }
  [[nodiscard]] bool is_spent() const { return left_ <= 0; }

 private:
  std::int64_t left_ = kMax;
};

struct StoredRule {
  std::string name;
  std::string line;  // An empty line removes the rule.
};

class RuleSet;

class Policy {
 public:
  // Reports all errors at once, each with file and line.
  [[nodiscard]] static Result<std::shared_ptr<const Policy>, std::vector<Error>> parse(
      std::string_view text, std::string_view file_name);
  // Returns a policy that allows everything, for development mode and tests.
  [[nodiscard]] static std::shared_ptr<const Policy> allow_all();
  // Stored rules apply before those of the file, in the order of their names. A change takes time
  // in proportion to the logarithm of all rules.
  [[nodiscard]] std::shared_ptr<const Policy> with_stored(
      const std::vector<StoredRule>& changes) const;
  // Where dead letters are in use, only the broker publishes below $dead/, and a reader needs the
  // right to the original topic too. A new policy presumes that they are.
  [[nodiscard]] std::shared_ptr<const Policy> with_dead_letters(bool are_in_use) const;
  [[nodiscard]] bool has_dead_letters() const { return has_dead_letters_; }
  // Says whether this is the allow_all() policy, which applies without a rule file. A grant
  // may still restrict its holder.
  [[nodiscard]] bool allows_all() const;
  [[nodiscard]] bool authorize(const Subject& subject, const Request& request,
                               mqtt::TopicName topic) const;
  [[nodiscard]] FilterAccess authorize_filter(const Subject& subject, mqtt::TopicFilter filter,
                                              FilterBudget& budget) const;
  [[nodiscard]] FilterAccess authorize_filter(const Subject& subject,
                                              mqtt::TopicFilter filter) const {
    FilterBudget budget;
    return authorize_filter(subject, filter, budget);
  }
  // Judges what a SUBSCRIBE has besides its topics: the spelling of the filter, and the QoS.
  // If that takes more than the budget, the filter is refused.
  [[nodiscard]] bool admits(const Subject& subject, mqtt::TopicFilter filter, mqtt::Qos qos,
                            FilterBudget& budget) const;
  // Returns the rule that decides, as a line of a file. Returns nothing if no rule applies.
  [[nodiscard]] std::optional<std::string> deciding_rule(const Subject& subject,
                                                         const Request& request,
                                                         mqtt::TopicName topic) const;
  [[nodiscard]] std::optional<Decision> decision(const Subject& subject, const Request& request,
                                                 mqtt::TopicName topic) const;
  // Returns true if a rule has a role or an attribute, which version 0.2.0 cannot read.
  [[nodiscard]] bool uses_grants() const;
  [[nodiscard]] bool names_tenants() const;
  // Returns the attributes that the rules name, each with one such rule.
  [[nodiscard]] std::map<std::string, std::string> attributes() const;

 private:
  explicit Policy(std::shared_ptr<const RuleSet> rules);
  std::shared_ptr<const RuleSet> rules_;
  bool has_dead_letters_ = true;
};

}  // namespace godwit::access
