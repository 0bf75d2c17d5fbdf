// Makes the authenticator of `kind = "jwt"`. The call reads files and uses no network. Thread: any.
#pragma once

#include <memory>

#include "base/result.h"
#include "broker/login/authenticator.h"

namespace godwit::jwt {

// An error names the option whose file or address is unusable.
[[nodiscard]] Result<std::shared_ptr<const login::Authenticator>> load(
    const login::Definition& definition, const outbound::Credentials& credentials);

}  // namespace godwit::jwt
