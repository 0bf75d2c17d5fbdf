// Reads the rules of a grant from JSON, in the forms of EMQX. The code is pure.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string_view>
#include <vector>

#include "broker/access/permission.h"

namespace godwit::login {

// Takes a list of entries, or the older object with the lists pub, sub and all. Returns the flaw,
// which quotes nothing, or nothing if all rules were added.
[[nodiscard]] std::optional<std::string_view> add_acl(const nlohmann::json& acl,
                                                      std::vector<access::Permission>& rules);

}  // namespace godwit::login
