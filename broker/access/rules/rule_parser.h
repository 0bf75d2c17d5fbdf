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

// Returns true if the line is a rule whose topics have `%{` as plain text.
[[nodiscard]] bool has_stray_placeholder(std::string_view line);

}  // namespace godwit::access
