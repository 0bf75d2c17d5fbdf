// An issuer signs several kinds of tokens with one key. These checks ask whether a token is meant
// to let its bearer in here. No error quotes the token. The code is pure.
#pragma once

#include "base/result.h"
#include "broker/login/authenticator.h"
#include "broker/login/kinds/jwt/token.h"

namespace godwit::jwt {

[[nodiscard]] bool has_audience(const Token& token, const login::Definition& definition);
// Checks the token's kind, the required claims, and that no claim for the grant is left out.
[[nodiscard]] Result<void> check_purpose(const Token& token, const login::Definition& definition);
// Fails for a binding that the broker cannot verify.
[[nodiscard]] Result<login::Binding> binding_of(const Token& token);

}  // namespace godwit::jwt
