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
// "who" is one of `user NAME`, `client ID`, `role NAME`, `anonymous`, `authenticated`, `everyone`.
// "what" is one of `publish`, `subscribe` (which also covers delivery), `any`. %c stands for the
// client id, %u for the user name and %{NAME} for an attribute, each as a whole level; a name that
// contains `/`, `+` or `#` never matches such a level.
//
// The rules of the subject's grant are a second such list. If either list denies, the action is
// denied. Otherwise it is allowed if either list allows it.
#pragma once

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
  kSome,  // The decision depends on the topic: check each delivery.
  kNone,  // No topic is allowed: refuse the SUBSCRIBE.
};

// Says for people why an action is allowed or denied.
struct Decision {
  std::string rule;  // This is a line as in a file.
  bool is_of_grant = false;
  std::vector<std::string> sources = {};  // The rule rests on these claims of the grant.
};

class Policy {
 public:
  // Reports all errors at once, each with file and line.
  [[nodiscard]] static Result<std::shared_ptr<const Policy>, std::vector<Error>> parse(
      std::string_view text, std::string_view file_name);
  // Returns a policy that allows everything, for development mode and tests.
  [[nodiscard]] static std::shared_ptr<const Policy> allow_all();
  // Returns a policy that asks the rules of `first` before those of this policy.
  [[nodiscard]] std::shared_ptr<const Policy> behind(const Policy& first) const;
  // Where dead letters are in use, only the broker publishes below $dead/, and a reader needs the
  // right to the original topic too. A new policy presumes that they are.
  [[nodiscard]] std::shared_ptr<const Policy> with_dead_letters(bool are_in_use) const;
  [[nodiscard]] bool has_dead_letters() const { return has_dead_letters_; }
  // Says whether this is the allow_all() policy, which applies without a rule file. A grant
  // may still restrict its holder.
  [[nodiscard]] bool allows_all() const;
  [[nodiscard]] bool authorize(const Subject& subject, Action action, mqtt::TopicName topic) const;
  [[nodiscard]] FilterAccess authorize_filter(const Subject& subject,
                                              mqtt::TopicFilter filter) const;
  // Returns the rule that decides, as a line of a file. Returns nothing if no rule applies.
  [[nodiscard]] std::optional<std::string> deciding_rule(const Subject& subject, Action action,
                                                         mqtt::TopicName topic) const;
  [[nodiscard]] std::optional<Decision> decision(const Subject& subject, Action action,
                                                 mqtt::TopicName topic) const;
  // Returns true if a rule has a role or an attribute, which the releases cannot read.
  [[nodiscard]] bool uses_grants() const;
  // Returns the attributes that the rules name, each with the first such rule.
  [[nodiscard]] std::map<std::string, std::string> attributes() const;

 private:
  struct Rules;
  explicit Policy(std::shared_ptr<const Rules> rules);
  std::shared_ptr<const Rules> rules_;
  bool has_dead_letters_ = true;
};

}  // namespace godwit::access
