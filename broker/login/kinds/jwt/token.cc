#include "broker/login/kinds/jwt/token.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/encoding/base64.h"
#include "base/encoding/split.h"
#include "broker/login/claims.h"

namespace godwit::jwt {
namespace {

// Returns the JSON value null if the part is unreadable.
nlohmann::json decode_part(std::string_view part) {
  const auto bytes = part.size() <= kTokenBytesMax ? from_base64url(part) : std::nullopt;
  if (!bytes) {
    return nullptr;
  }
  auto value = login::parse_json(as_text(*bytes));
  return value ? std::move(*value) : nlohmann::json();
}

}  // namespace

Result<std::optional<Token>> parse_token(std::string_view text) {
  if (std::ranges::count(text, '.') != 2) {
    return std::optional<Token>();
  }
  const std::size_t first_dot = text.find('.');
  const std::string_view signed_text = text.substr(0, text.rfind('.'));
  nlohmann::json header = decode_part(text.substr(0, first_dot));
  if (!header.is_object()) {
    return std::optional<Token>();
  }
  if (text.size() > kTokenBytesMax) {
    return fail(Error{"the token has more than " + std::to_string(kTokenBytesMax) + " bytes"});
  }
  nlohmann::json claims = decode_part(signed_text.substr(first_dot + 1));
  if (!claims.is_object()) {
    return fail(Error{
        "the claims are no JSON object in base64url, repeat a name, or are nested too deeply"});
  }
  return std::optional(Token{std::move(header), std::move(claims), signed_text,
                             text.substr(signed_text.size() + 1)});
}

std::optional<Bytes> from_base64url(std::string_view text) {
  if (std::ranges::any_of(text, [](char c) { return c == '+' || c == '/' || c == '='; })) {
    return std::nullopt;
  }
  std::string padded(text);
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  padded.resize((text.size() + 3) / 4 * 4, '=');
  return from_base64(padded);
}

const nlohmann::json& member(const nlohmann::json& object, std::string_view name) {
  static const nlohmann::json kMissing;
  const auto found = object.find(name);
  return found == object.end() ? kMissing : *found;
}

std::string_view text_member(const nlohmann::json& object, std::string_view name) {
  const auto* text = member(object, name).get_ptr<const std::string*>();
  return text == nullptr ? std::string_view() : std::string_view(*text);
}

bool is_or_contains(const nlohmann::json& value, std::string_view text) {
  const auto equals = [text](const nlohmann::json& each) {
    return each.is_string() && each.get_ref<const std::string&>() == text;
  };
  return value.is_array() ? std::any_of(value.begin(), value.end(), equals) : equals(value);
}

const nlohmann::json& find_claim(const nlohmann::json& claims, std::string_view name) {
  static const nlohmann::json kUnreadable(nlohmann::json::value_t::discarded);
  if (claims.contains(name)) {
    return member(claims, name);
  }
  const nlohmann::json* value = &claims;
  for (const std::string_view step : split(name, '.')) {
    if (!value->is_object() && !value->is_null()) {
      return kUnreadable;
    }
    value = &member(*value, step);
  }
  return *value;
}

}  // namespace godwit::jwt
