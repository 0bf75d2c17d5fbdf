// Makes the authenticator of `kind = "jwt"`. The call reads files and uses no network. Thread: any.
#pragma once

#include <memory>

#include "base/result.h"
#include "broker/login/authenticator.h"
#include "broker/login/kinds/jwt/key_set.h"

namespace godwit::jwt {

// An error names the option whose file or address is unusable.
[[nodiscard]] Result<std::shared_ptr<const login::Authenticator>> load(
    const login::Definition& definition, const outbound::Credentials& credentials);

// Returns the keys that an authenticator of this kind has now. `kept` is the text of its desk.
[[nodiscard]] KeySet keys_of(const login::Authenticator& authenticator, std::string_view kept);

}  // namespace godwit::jwt
