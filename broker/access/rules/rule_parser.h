// Parses a rule file (policy.h shows the format). The code is pure.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/access/rules/rule.h"

namespace godwit::access {

// Reports all errors at once, each as "file:line: sentence".
[[nodiscard]] Result<std::vector<Rule>, std::vector<Error>> parse_rules(std::string_view text,
                                                                        std::string_view file_name);

// Says why a valid rule may not mean what its writer thinks, or returns an empty text.
[[nodiscard]] std::string_view doubt_about_rule(std::string_view line);

}  // namespace godwit::access
