// Makes an authenticator that asks PostgreSQL. It uses no network.
#pragma once

#include <memory>

#include "base/result.h"
#include "broker/login/authenticator.h"

namespace godwit::sql_login {

[[nodiscard]] Result<std::shared_ptr<const login::Authenticator>> load(
    const login::Definition& definition, const outbound::Credentials& credentials);

}  // namespace godwit::sql_login
