// Takes a JWT in the compact form of RFC 7515 apart. Nothing in a Token is verified yet. The code
// is pure.
#pragma once

#include <cstddef>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::jwt {

inline constexpr std::size_t kTokenBytesMax = 16'384;

// The views point into the text of the token.
struct Token {
  nlohmann::json header;
  nlohmann::json claims;
  std::string_view signed_text;
  std::string_view encoded_signature;
};

// Returns no token unless the text has three parts, of which the first is a JSON object: it may
// then be a password. Fails if a text of that shape is too long or its claims are unreadable.
[[nodiscard]] Result<std::optional<Token>> parse_token(std::string_view text);

// Decodes strictly and without padding, so that each byte sequence has exactly one text.
[[nodiscard]] std::optional<Bytes> from_base64url(std::string_view text);

// Returns the JSON value null if `object` is no object or lacks the name.
[[nodiscard]] const nlohmann::json& member(const nlohmann::json& object, std::string_view name);
// Returns the empty text unless the member is a text.
[[nodiscard]] std::string_view text_member(const nlohmann::json& object, std::string_view name);
// Returns whether `value` is that text, or a list that contains it.
[[nodiscard]] bool is_or_contains(const nlohmann::json& value, std::string_view text);

// A missing claim is null. A path through something other than an object gives a value that no
// reader accepts, because rules that are taken for missing could widen rights.
[[nodiscard]] const nlohmann::json& find_claim(const nlohmann::json& claims, std::string_view name);

}  // namespace godwit::jwt
