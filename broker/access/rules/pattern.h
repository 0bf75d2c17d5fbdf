// Matches the patterns of rules against topics and filters. The code is pure, and private to the
// room.
//
// A placeholder stands for one level. A value may be unfit for that: it is missing, contains `/`,
// `+` or `#`, or begins with `$` at the top. An allow then matches nothing, so that nobody gains a
// topic by the choice of a name. A deny must not fail open: it matches the value as it is spelt, or
// any level if no topic can spell it. For an attribute it does both, and so has two readings.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/principal.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::access {

// Holds a level for one subject: a placeholder is replaced by its value.
struct ResolvedLevel {
  enum class Kind : std::uint8_t { kLiteral, kPlus, kHash };  // As in PatternLevel.
  Kind kind = Kind::kLiteral;
  std::string_view text;

  [[nodiscard]] bool wildcard() const { return kind != Kind::kLiteral; }
};

using Pattern = std::vector<ResolvedLevel>;

// Says whether the rule's pattern matches `topic` according to section 4.7, including the rule for
// `$`. Allocates nothing.
[[nodiscard]] bool matches(const Permission& rule, const Subject& subject, mqtt::TopicName topic);

[[nodiscard]] Pattern pattern_of(mqtt::TopicFilter filter);
// Returns no pattern if the rule can match no topic for this subject.
[[nodiscard]] std::vector<Pattern> readings_of(const Permission& rule, const Subject& subject);
[[nodiscard]] std::string filter_of(const Pattern& pattern);

// Says whether `outer` matches every topic that `inner` matches.
[[nodiscard]] bool covers(const Pattern& outer, const Pattern& inner);
// Returns the pattern of the topics that both patterns match, or nothing if there are none.
[[nodiscard]] std::optional<Pattern> intersection(const Pattern& a, const Pattern& b);

struct Lengths {
  std::size_t from = 1;
  std::size_t to = 0;
};
// Returns the range of level counts, up to `longest`, that both patterns can match.
[[nodiscard]] Lengths common_lengths(const Pattern& a, const Pattern& b, std::size_t longest);
// Builds the topic of `length` levels that both patterns match, with a text that no rule can name
// wherever both have a wildcard. Returns false if there is no such topic.
[[nodiscard]] bool represent(const Pattern& a, const Pattern& b, std::size_t length,
                             std::string& topic);

}  // namespace godwit::access
