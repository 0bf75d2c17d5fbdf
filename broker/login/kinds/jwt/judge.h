// Decides what a password yields at a JWT authenticator. Keys come from the caller alone: the
// headers `jku`, `x5u`, `x5c` and `jwk` are never read. No cause quotes the token. The code is
// pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/login/authenticator.h"
#include "broker/login/kinds/jwt/key_set.h"

namespace godwit::jwt {

// A token counts this long before its `nbf`, because the issuer's clock may be ahead.
inline constexpr int kClockSkewSeconds = 30;

struct Judgement {
  login::Answer answer;
  bool may_need_newer_keys = false;  // The token is refused, but a new key could change that.
};

// Fails if `attribute_claims` could never yield a valid grant.
[[nodiscard]] Result<void> check_attribute_claims(const login::Definition& definition);

[[nodiscard]] Judgement judge(std::string_view password, const login::Definition& definition,
                              const KeySet& set, std::uint64_t milliseconds_since_1970);

// These two look at a token that `judge` has accepted. They verify nothing.
// Returns whether the token has the issuer and an audience of this authenticator.
[[nodiscard]] bool is_meant_for(std::string_view token, const login::Definition& definition);
// Returns nothing unless the claim is one text.
[[nodiscard]] std::optional<std::string> text_claim(std::string_view token, std::string_view claim);

}  // namespace godwit::jwt
