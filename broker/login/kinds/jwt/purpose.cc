#include "broker/login/kinds/jwt/purpose.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "base/encoding/plain_text.h"
#include "base/encoding/split.h"
#include "broker/login/checks.h"
#include "broker/login/claims.h"

namespace godwit::jwt {

namespace {

// RFC 7515, 4.1.9
std::string media_type_of(std::string_view text) {
  const std::string type = in_lower_case(text);
  return type.starts_with("application/") ? type.substr(type.find('/') + 1) : type;
}

// ID tokens are not among these, because some providers give a device nothing else.
bool is_never_a_login(const Token& token) {
  constexpr std::string_view kHeaderTypes[] = {"logout+jwt", "secevent+jwt", "dpop+jwt"};
  constexpr std::string_view kClaimedTypes[] = {"logout", "refresh", "refresh_token", "offline"};
  const auto names_one = [&](const char* claim) {
    return std::ranges::count(kClaimedTypes, in_lower_case(text_member(token.claims, claim))) > 0;
  };
  return std::ranges::count(kHeaderTypes, media_type_of(text_member(token.header, "typ"))) > 0 ||
         names_one("typ") || names_one("type") || names_one("token_use") ||
         names_one("token_type") ||
         member(token.claims, "events")
             .contains("http://schemas.openid.net/event/backchannel-logout");
}

bool meets(const nlohmann::json& claims, std::string_view requirement) {
  const auto [name, wanted] = login::name_and_claim(requirement);
  const nlohmann::json& value = find_claim(claims, name);
  if (name == requirement) {
    return !value.is_null() && !value.is_discarded();
  }
  if ((name == "scope" || name == "scp") && value.is_string()) {
    return std::ranges::count(split(value.get_ref<const std::string&>(), ' '), wanted) > 0;
  }
  return value.is_number() || value.is_boolean() ? value.dump() == wanted
                                                 : is_or_contains(value, wanted);
}

// A token may point to a claim that is kept elsewhere (OpenID Connect, 5.6.2). Entra does so for
// many groups, or only says `hasgroups`. To go on without the claim would skip each deny that rests
// on it.
bool is_left_out(const nlohmann::json& claims, std::string_view name) {
  const nlohmann::json& pointers = member(claims, "_claim_names");
  return !name.empty() &&
         (pointers.contains(name) || pointers.contains(name.substr(0, name.find('.'))) ||
          (name == "groups" && !claims.contains(name) && meets(claims, "hasgroups=true")));
}

}  // namespace

bool has_audience(const Token& token, const login::Definition& definition) {
  const nlohmann::json& named = find_claim(token.claims, definition.audience_claim);
  const auto is_named = [&](const std::string& one) {
    return !one.empty() && is_or_contains(named, one);
  };
  return is_named(definition.audience) || std::ranges::any_of(definition.audiences, is_named);
}

Result<void> check_purpose(const Token& token, const login::Definition& definition) {
  if (is_never_a_login(token)) {
    return fail(Error{
        "the token is a logout token, a refresh token, an event or a proof, and grants no access"});
  }
  if (!definition.token_type.empty() &&
      media_type_of(text_member(token.header, "typ")) != media_type_of(definition.token_type)) {
    return fail(Error{"the token's typ is not " + definition.token_type + " (see token_type)"});
  }
  for (const std::string& requirement : definition.required_claims) {
    if (!meets(token.claims, requirement)) {
      return fail(Error{"the token lacks " + requirement + " (see required_claims)"});
    }
  }
  std::vector<std::string_view> needed{definition.roles_claim, definition.rules_claim};
  for (const std::string& entry : definition.attribute_claims) {
    needed.push_back(login::name_and_claim(entry).second);
  }
  for (const std::string_view name : needed) {
    if (is_left_out(token.claims, name)) {
      return fail(Error{"the token only points to the claim " + std::string(name) +
                        "; let the provider put it into the token, with fewer values"});
    }
  }
  return {};
}

Result<login::Binding> binding_of(const Token& token) {
  login::Binding binding;
  if (const auto read = login::read_client_id(token.claims, binding.client_id); !read) {
    return fail(Error{"the claim " + read.error().text});
  }
  // RFC 8705, 3.1
  if (const nlohmann::json& holder = member(token.claims, "cnf"); !holder.empty()) {
    binding.thumbprint =
        to_base64(from_base64url(text_member(holder, "x5t#S256")).value_or(Bytes()));
    if (holder.size() > 1 || binding.thumbprint.empty()) {
      return fail(Error{
          "the token's cnf binds it to a key, and only a certificate (x5t#S256) can be verified"});
    }
  }
  return binding;
}

}  // namespace godwit::jwt
