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

// Holds a level for one subject: a placeholder is replaced by its value.
struct ResolvedLevel {
  enum class Kind : std::uint8_t { kLiteral, kPlus, kHash };
  Kind kind = Kind::kLiteral;
  std::string_view text;

  [[nodiscard]] bool wildcard() const { return kind != Kind::kLiteral; }
};

struct Rule : Permission {
  enum class Who : std::uint8_t { kUser, kClient, kRole, kAnonymous, kAuthenticated, kEveryone };

  Who who = Who::kEveryone;
  std::string name;  // This is the user name, client id or role.

  [[nodiscard]] bool concerns(const Subject& subject) const;
};

// Resolves the level at `depth` for `subject`. Returns false if the level can match
// nothing: the name is empty (an anonymous user), contains `/`, `+` or `#`, or begins with `$` at
// the top level. The last case keeps a client from reaching the server's topics by choosing a name.
// In a `deny`, such an attribute matches every level instead, so that its lack widens no rights.
[[nodiscard]] bool resolve(const Permission& rule, std::size_t depth, const Subject& subject,
                           ResolvedLevel& resolved);

// Says whether the rule's pattern matches `topic` according to section 4.7, including the rule for
// `$`. Allocates nothing.
[[nodiscard]] bool matches(const Permission& rule, const Subject& subject, mqtt::TopicName topic);

// Returns the rule in the words of a file, for people. Names are not quoted.
[[nodiscard]] std::string line_of(const Rule& rule);
// Returns a rule of a grant likewise. It names nobody.
[[nodiscard]] std::string line_of(const Permission& rule);
// Returns the sources of the role and of the attributes that the rule uses.
[[nodiscard]] std::vector<std::string> sources_of(const Rule& rule, const Grant& grant);

}  // namespace godwit::access
