// A Permission allows or denies actions on the topics of a pattern. A line of the rules file is a
// permission for somebody; the rules of a grant are permissions for its holder. The code is pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::access {

enum class Action : std::uint8_t { kPublish, kSubscribe };

struct PatternLevel {
  enum class Kind : std::uint8_t { kLiteral, kPlus, kHash, kClientId, kUserName, kAttribute };
  Kind kind = Kind::kLiteral;
  std::string text;  // This is the text of a literal, or the name of an attribute.
};

struct Permission {
  bool allow = false;
  bool publish = false;
  bool subscribe = false;
  std::vector<PatternLevel> pattern = {};

  [[nodiscard]] bool is_about(Action action) const {
    return action == Action::kPublish ? publish : subscribe;
  }
};

// Reads a topic filter in which %c, %u and %{NAME} may stand for whole levels.
[[nodiscard]] Result<std::vector<PatternLevel>> parse_pattern(std::string_view text);
[[nodiscard]] std::string text_of(const std::vector<PatternLevel>& pattern);
// Returns true if a literal level contains `%{`, which its writer probably meant as a placeholder.
[[nodiscard]] bool has_stray_placeholder(const std::vector<PatternLevel>& pattern);

// A name has 1 to 64 of the characters a-z A-Z 0-9 _ - and the dot.
[[nodiscard]] bool is_attribute_name(std::string_view name);
// Returns true if the text contains `/`, `+` or `#`, and so cannot stand for a level.
[[nodiscard]] bool has_topic_characters(std::string_view text);

}  // namespace godwit::access
