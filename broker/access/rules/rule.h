// A Rule is one parsed line of a rule file, matched against topics. It is private to the room.
//
// Rules are pure values. They are immutable once parsed, and all threads read them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/principal.h"
#include "broker/access/rules/policy.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::access {

// Holds one level of a rule's topic pattern.
struct PatternLevel {
  enum class Kind : std::uint8_t { kLiteral, kPlus, kHash, kClientId, kUserName };
  Kind kind = Kind::kLiteral;
  std::string text;  // Text of a kLiteral level.
};

// Holds a level for one subject: %c and %u are replaced by its client id and user name.
struct ResolvedLevel {
  enum class Kind : std::uint8_t { kLiteral, kPlus, kHash };
  Kind kind = Kind::kLiteral;
  std::string_view text;

  [[nodiscard]] bool wildcard() const { return kind != Kind::kLiteral; }
};

struct Rule {
  enum class Who : std::uint8_t { kUser, kClient, kAnonymous, kAuthenticated, kEveryone };

  bool allow = false;
  Who who = Who::kEveryone;
  std::string name;  // User name for kUser, client id for kClient.
  bool publish = false;
  bool subscribe = false;
  std::vector<PatternLevel> pattern;

  [[nodiscard]] bool concerns(const Subject& subject) const;
  [[nodiscard]] bool concerns(Action action) const {
    return action == Action::kPublish ? publish : subscribe;
  }
};

// Resolves `level`, which is at `depth`, for `subject`. Returns false if the level can match
// nothing: the name is empty (an anonymous user), contains `/`, `+` or `#`, or begins with `$` at
// the top level. The last case keeps a client from reaching the server's topics by choosing a name.
[[nodiscard]] bool resolve(const PatternLevel& level, std::size_t depth, const Subject& subject,
                           ResolvedLevel& resolved);

// Says whether the rule's pattern matches `topic` according to section 4.7, including the rule for
// `$`. Allocates nothing.
[[nodiscard]] bool matches(const Rule& rule, const Subject& subject, mqtt::TopicName topic);

// Returns the rule in the words of a file, for people. Names are not quoted.
[[nodiscard]] std::string line_of(const Rule& rule);

}  // namespace godwit::access
