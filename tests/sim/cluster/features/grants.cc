#include "tests/sim/cluster/features/grants.h"

#include <stdexcept>
#include <string>

namespace godwit::cluster_sim {

std::shared_ptr<const access::Policy> sim_policy(std::string_view extra_rules_first) {
  std::string rules(extra_rules_first);
  rules += "\nallow anonymous any #\nallow anonymous subscribe $dead/#\n";
  rules += "allow anonymous any $past/#\nallow anonymous publish $delayed/#\n";
  rules += "allow anonymous subscribe $history/#\nallow tenant * any #\n";
  const auto policy = access::Policy::parse(rules, "rules");
  if (!policy) {
    throw std::runtime_error(policy.error().front().text);
  }
  return *policy;
}

void use_grants(testkit::FrontWorld& node) {
  access::GrantTerms terms{.authenticator = "sim", .rules_source = "acl"};
  terms.rules.push_back({.subscribe = true, .pattern = access::parse_pattern("t/2").value()});
  terms.rules.push_back({.allow = true,
                         .publish = true,
                         .subscribe = true,
                         .pattern = access::parse_pattern("#").value()});
  const access::Grant grant = access::Grant::make(terms).value();
  node.authenticate = [grant, usual = node.authenticate](const access::Credentials& credentials) {
    access::AuthenticationResult result = usual(credentials);
    if (result.principal.user_name.view() == "guest") {
      result.principal.grant = grant;
    }
    return result;
  };
}

}  // namespace godwit::cluster_sim
