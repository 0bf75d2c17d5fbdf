#include "broker/login/kinds/jwt/judge.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/login/checks.h"
#include "broker/login/claims.h"
#include "broker/login/kinds/jwt/purpose.h"

namespace godwit::jwt {
namespace {

using login::Outcome;
using nlohmann::json;

Judgement refusal(std::string cause, bool may_need_newer_keys = false) {
  return {{Outcome::kRefused, std::move(cause)}, may_need_newer_keys};
}

// Returns the refusal, or nothing if a key of the set has signed the token.
std::optional<Judgement> check_signature(const Token& token, const KeySet& set) {
  const std::string_view algorithm = text_member(token.header, "alg");
  const std::string_view id = text_member(token.header, "kid");
  const std::optional<Bytes> signature = from_base64url(token.encoded_signature);
  if (!is_algorithm(algorithm)) {
    return refusal("the token's alg is none, missing or unknown");
  }
  if (token.header.contains("crit")) {
    return refusal("the token has the header crit, and no extension is supported");
  }
  if (!signature || signature->empty()) {
    return refusal("the signature is missing or not in base64url");
  }
  std::vector<const Key*> keys;
  for (const Key& key : set.keys) {
    if (id.empty() || key.id().empty() || key.id() == id) {
      keys.push_back(&key);
    }
  }
  // A provider never publishes the key of an HS algorithm.
  const bool may_be_new =
      !algorithm.starts_with("HS") && (id.empty() || std::ranges::count(keys, id, &Key::id) == 0);
  if (keys.empty()) {
    return refusal("no usable key has the token's kid", may_be_new);
  }
  std::erase_if(keys, [&](const Key* key) { return !key->serves(algorithm); });
  if (keys.empty()) {
    return refusal("the key's type, size or alg does not allow " + std::string(algorithm),
                   may_be_new);
  }
  if (keys.size() > kKeysTriedMax) {
    return refusal("more than " + std::to_string(kKeysTriedMax) +
                   " keys fit the token, so it needs a distinct kid");
  }
  const auto has_signed = [&](const Key* key) {
    return key->verifies(algorithm, token.signed_text, *signature);
  };
  if (std::ranges::none_of(keys, has_signed)) {
    return refusal("the signature is wrong", may_be_new);
  }
  return std::nullopt;
}

// Returns the end of the token. Both it and `now` are in milliseconds since 1970.
Result<std::uint64_t> check_times(const json& claims, double now) {
  if (!member(claims, "exp").is_number()) {
    return fail(Error{"the token has no end: exp is missing or no number"});
  }
  const double end = member(claims, "exp").get<double>() * 1'000;
  if (end < now + 1) {
    return fail(Error{"the token has expired"});
  }
  if (end > static_cast<double>(kLastDateMilliseconds)) {
    return fail(Error{"the token has no end: exp, which counts seconds, is after the year 9999"});
  }
  const json& start = member(claims, "nbf");
  if (!start.is_null() &&
      (!start.is_number() || (start.get<double>() - kClockSkewSeconds) * 1'000 > now)) {
    return fail(Error{"the token is not valid yet: nbf is in the future or no number"});
  }
  return static_cast<std::uint64_t>(end);
}

Result<void> read_terms(const json& claims, const login::Definition& definition,
                        access::GrantTerms& terms) {
  for (const std::string_view entry : definition.attribute_claims) {
    const auto [name, claim] = login::name_and_claim(entry);
    if (auto read = login::read_attribute(name, find_claim(claims, claim), claim, terms); !read) {
      return read;
    }
  }
  if (const std::string& claim = definition.roles_claim; !claim.empty()) {
    if (auto read = login::read_roles(find_claim(claims, claim), claim, terms); !read) {
      return read;
    }
  }
  const std::string& claim = definition.rules_claim;
  return claim.empty() ? Result<void>()
                       : login::read_rules(find_claim(claims, claim), claim, terms);
}

Judgement judge_claims(const Token& token, const login::Definition& definition, std::uint64_t now) {
  const json& claims = token.claims;
  if (const auto fits = check_purpose(token, definition); !fits) {
    return refusal(fits.error().text);
  }
  const Result<login::Binding> binding = binding_of(token);
  if (!binding) {
    return refusal(binding.error().text);
  }
  const Result<std::uint64_t> end = check_times(claims, static_cast<double>(now));
  if (!end) {
    return refusal(end.error().text);
  }
  const auto* user = find_claim(claims, definition.user_claim).get_ptr<const std::string*>();
  if (user == nullptr || user->empty()) {
    return refusal("the claim " + definition.user_claim + " is missing, empty or no text");
  }
  access::GrantTerms terms{.authenticator = definition.name};
  if (const auto read = read_terms(claims, definition, terms); !read) {
    return refusal("the claim " + read.error().text);
  }
  return {{Outcome::kAccepted, {}, *user, std::move(terms), *end, *binding}};
}

}  // namespace

Result<void> check_attribute_claims(const login::Definition& definition) {
  if (definition.attribute_claims.size() > access::kGrantAttributesMax) {
    return fail(Error{"attribute_claims has more than " +
                      std::to_string(access::kGrantAttributesMax) + " entries"});
  }
  std::set<std::string_view> names;
  for (const std::string& entry : definition.attribute_claims) {
    const auto [name, claim] = login::name_and_claim(entry);
    if (!access::is_attribute_name(name) || claim.empty() || !names.insert(name).second) {
      return fail(Error{
          "attribute_claims: write \"" + entry +
          "\" as NAME=CLAIM, with a distinct name of 1 to 64 of the characters a-z A-Z 0-9 _ - ."});
    }
  }
  return {};
}

Judgement judge(std::string_view password, const login::Definition& definition, const KeySet& set,
                std::uint64_t milliseconds_since_1970) {
  const auto parsed = parse_token(password);
  if (!parsed) {
    return refusal(parsed.error().text);
  }
  if (!parsed->has_value()) {
    return {{Outcome::kNotMine, "the password is no JWT"}};
  }
  const Token& token = **parsed;
  const std::string_view issuer = text_member(token.claims, "iss");
  if (issuer.empty()) {
    return refusal("the token names no issuer: iss is missing, empty or no text");
  }
  if (issuer != definition.issuer) {
    return {{Outcome::kNotMine, "the token has another issuer"}};
  }
  if (!has_audience(token, definition)) {
    return {{.outcome = Outcome::kRefused,
             .cause = "the token's " + definition.audience_claim +
                      " is missing or names another audience",
             .has_other_audience = true}};
  }
  const std::optional<Judgement> unproven = check_signature(token, set);
  if (unproven && !unproven->may_need_newer_keys) {
    return *unproven;
  }
  // A token that its claims refuse is not worth a fetch.
  Judgement by_claims = judge_claims(token, definition, milliseconds_since_1970);
  if (unproven && by_claims.answer.outcome == Outcome::kAccepted) {
    return *unproven;
  }
  return by_claims;
}

bool is_meant_for(std::string_view token, const login::Definition& definition) {
  const Token parsed = parse_token(token).value().value();
  return text_member(parsed.claims, "iss") == definition.issuer && has_audience(parsed, definition);
}

std::optional<std::string> text_claim(std::string_view token, std::string_view claim) {
  const Token parsed = parse_token(token).value().value();
  const auto* text = find_claim(parsed.claims, claim).get_ptr<const std::string*>();
  return text == nullptr ? std::nullopt : std::optional(*text);
}

}  // namespace godwit::jwt
