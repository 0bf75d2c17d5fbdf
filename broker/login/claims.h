// Reads the parts of a grant from JSON, in the forms of EMQX 5. Tokens, login services and
// databases share these functions. A part that is not understood is an error, because skipping it
// could widen rights. An error names `source`, and quotes nothing of the value. The code is pure.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "base/result.h"
#include "broker/access/grant.h"

namespace godwit::login {

// Refuses a repeated name within an object, and more than 32 levels of nesting.
[[nodiscard]] Result<nlohmann::json> parse_json(std::string_view text);

// Reads a list of texts, or one text with blanks between the roles. Null means none.
[[nodiscard]] Result<void> read_roles(const nlohmann::json& value, std::string_view source,
                                      access::GrantTerms& terms);
// Reads a text, an integer or a boolean. Null means that the attribute is missing.
[[nodiscard]] Result<void> read_attribute(std::string_view name, const nlohmann::json& value,
                                          std::string_view source, access::GrantTerms& terms);
// See acl.h. Null means that there is no list.
[[nodiscard]] Result<void> read_rules(const nlohmann::json& value, std::string_view source,
                                      access::GrantTerms& terms);

// Reads clientid_override, with which EMQX replaces the id that a client has chosen.
[[nodiscard]] Result<void> read_client_id(const nlohmann::json& fields, std::string& client_id);

}  // namespace godwit::login
