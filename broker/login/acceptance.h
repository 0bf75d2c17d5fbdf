// Makes the answer for a client whom a login service or a database has accepted. The code is pure.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "broker/login/authenticator.h"

namespace godwit::login {

// Reads roles, acl, is_superuser, expire_at, clientid_override and the attributes from the object
// `fields`. If one of them is not understood, the login is refused.
[[nodiscard]] Answer accept_with(const nlohmann::json& fields, const std::string& attributes_field,
                                 const std::string& user_name);

}  // namespace godwit::login
