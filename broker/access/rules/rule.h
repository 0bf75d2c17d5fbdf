// A Rule is one parsed line of a rule file. It is private to the room.
//
// Rules are pure values. They are immutable once parsed, and all threads read them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/principal.h"

namespace godwit::access {

struct Rule : Permission {
  enum class Who : std::uint8_t {
    kUser,
    kClient,
    kRole,
    kAnonymous,
    kAuthenticated,
    kEveryone,
    kTenant
  };
  static constexpr std::string_view kAnyTenant = "*";

  Who who = Who::kEveryone;
  std::string name;       // This is the user name, client id, role or tenant.
  std::string rank = {};  // Of the rules that apply, the one with the lowest rank decides.
};

// Returns the rule in the words of a file, for people. Names are not quoted.
[[nodiscard]] std::string line_of(const Rule& rule);
// Returns a rule of a grant likewise. It names nobody.
[[nodiscard]] std::string line_of(const Permission& rule);
// Returns the sources of the role and of the attributes that the rule uses.
[[nodiscard]] std::vector<std::string> sources_of(const Rule& rule, const Grant& grant);

}  // namespace godwit::access
