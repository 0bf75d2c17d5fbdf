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
                           .is_superuser = claims.is_superuser,
                           .binds_client_id = claims.binds_client_id};
  for (const auto& [name, value] : claims.attributes) {
    terms.attributes.push_back({name, value, name});
  }
  for (const Line& line : claims.rules.value_or(Lines())) {
    terms.rules.push_back({.allow = line.allow,
                           .publish = line.what == "publish" || line.what == "any",
                           .subscribe = line.what != "publish",
                           .pattern = access::parse_pattern(text_of(line.pattern)).value()});
    access::Conditions& conditions = terms.rules.back().conditions;
    conditions.is_exact = line.what == "filter";
    if (line.qos) {
      conditions.qos = static_cast<std::uint8_t>(1 << *line.qos);
    }
    if (line.retain.has_value()) {
      conditions.retain = static_cast<std::uint8_t>(*line.retain ? 2 : 1);
    }
  }
  return access::Grant::make(std::move(terms)).value();
}

}  // namespace

std::shared_ptr<const access::Policy> policy_of(const Rules& rules) {
  std::vector<access::StoredRule> stored;
  for (const Line& line : rules.stored) {
    stored.push_back({std::to_string(1'000 + stored.size()), text_of(Lines{line})});
  }
  const auto of_file = rules.file ? access::Policy::parse(text_of(*rules.file), "rules").value()
                                  : access::Policy::allow_all();
  return of_file->with_stored(stored);
}

access::Principal principal_of(const Standing& standing) {
  return {TenantId(0), standing.user,
          standing.has_grant ? grant_of(standing.claims) : access::Grant()};
}

}  // namespace godwit::rights
