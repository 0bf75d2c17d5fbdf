#include "tests/model/rights/real.h"

namespace godwit::rights {
namespace {

access::Grant grant_of(const Claims& claims) {
  if (claims.is_unreadable) {
    return access::Grant::decode("\x7F of a later version");
  }
  access::GrantTerms terms{.authenticator = "model",
                           .roles = claims.roles,
                           .roles_source = "roles",
                           .rules_source = claims.rules ? "acl" : "",
                           .is_superuser = claims.is_superuser};
  for (const auto& [name, value] : claims.attributes) {
    terms.attributes.push_back({name, value, name});
  }
  for (const Line& line : claims.rules.value_or(Lines())) {
    terms.rules.push_back({.allow = line.allow,
                           .publish = line.what != "subscribe",
                           .subscribe = line.what != "publish",
                           .pattern = access::parse_pattern(text_of(line.pattern)).value()});
  }
  return access::Grant::make(std::move(terms)).value();
}

}  // namespace

std::shared_ptr<const access::Policy> policy_of(const Rules& rules) {
  const auto parse = [](const Lines& lines) {
    return access::Policy::parse(text_of(lines), "rules").value();
  };
  const auto of_file = rules.file ? parse(*rules.file) : access::Policy::allow_all();
  return rules.stored.empty() ? of_file : of_file->behind(*parse(rules.stored));
}

access::Principal principal_of(const Standing& standing) {
  return {TenantId(0), standing.user,
          standing.has_grant ? grant_of(standing.claims) : access::Grant()};
}

}  // namespace godwit::rights
