#include "broker/config/checks/check_sign_on.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::config {
namespace {

std::vector<std::string> audiences_of(const login::Definition& definition) {
  std::vector<std::string> all = definition.audiences;
  if (!definition.audience.empty()) {
    all.push_back(definition.audience);
  }
  return all;
}

bool take_the_same_tokens(const login::Definition& one, const login::Definition& other) {
  const std::vector<std::string> its = audiences_of(one);
  return one.issuer == other.issuer &&
         std::ranges::find_first_of(its, audiences_of(other)) != its.end();
}

}  // namespace

void check_sign_on(const AccessConfig& config, const Origins& origins, Problems& problems) {
  const auto report = [&](std::string_view option, std::size_t at, std::string_view text) {
    problems.push_back(Error{fmt::format("{}: {}", origins.place(option, at), text)});
  };
  constexpr std::string_view kOption = "http.sign_on.authenticator";
  const SignOnConfig& sign_on = config.sign_on;
  const bool has_roles =
      !sign_on.viewers.empty() || !sign_on.operators.empty() || !sign_on.admins.empty();
  if (sign_on.authenticator.empty()) {
    if (has_roles || sign_on.header != SignOnConfig().header) {
      report(kOption, 0, "is missing; without it the other options of http.sign_on have no effect");
    }
    return;
  }
  const auto its =
      std::ranges::find(config.authenticators, sign_on.authenticator, &login::Definition::name);
  if (its == config.authenticators.end() || its->kind != login::Kind::kJwt) {
    report(kOption, 0,
           "must name an [[authenticator]] of the kind jwt; only a restart ends the sign-on");
    return;
  }
  const auto at = static_cast<std::size_t>(its - config.authenticators.begin());
  if (its->roles_claim.empty()) {
    report("authenticator.roles_claim", at,
           "is missing; the sign-on gives rights by the values of this claim");
  }
  if (!its->listeners.empty()) {
    report("authenticator.listeners", at,
           "has no effect, because the authenticator of the sign-on lets no client in");
  }
  for (const login::Definition& other : config.authenticators) {
    if (config.serves_clients(other) && take_the_same_tokens(*its, other)) {
      report("authenticator.audience", at,
             fmt::format("the authenticator {} takes the same tokens from clients; give the "
                         "sign-on an audience of its own",
                         other.name));
    }
  }
}

}  // namespace godwit::config
