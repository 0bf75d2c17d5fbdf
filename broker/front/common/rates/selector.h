// A Selector says to which clients a `[[rate]]` or `[[queue]]` table applies. It is pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/access/principal.h"

namespace godwit::front {

// A Candidate has the facts by which tables select a client. It is borrowed for one call.
struct Candidate {
  const access::Principal& principal;
  std::string_view client_id;
  std::string_view listener = {};
  std::string_view host = {};
};

// An empty field matches every client. All other fields must match.
struct Selector {
  // In these two, a name that ends in `*` is a prefix. An anonymous client matches no user.
  std::string user = {};
  std::string client_id = {};
  std::string role = {};
  std::string listener = {};
  std::string tenant = {};  // This one may be a prefix too.

  [[nodiscard]] bool matches(const Candidate& who) const {
    const access::Grant& grant = who.principal.grant;
    const std::string_view name = who.principal.user_name.view();
    const mqtt::TenantClient client = mqtt::split_client_id(who.client_id);
    return access::fits_pattern(name, user) && access::fits_pattern(client.tenant, tenant) &&
           (access::fits_pattern(client.id, client_id) ||
            access::fits_pattern(who.client_id, client_id) ||
            (who.principal.binds_client_id() && access::fits_pattern(name, client_id))) &&
           (role.empty() || (!grant.empty() && grant->has_role(role))) &&
           (listener.empty() || listener == who.listener);
  }
  [[nodiscard]] bool needs_login() const {
    return !user.empty() || !client_id.empty() || !role.empty() || !tenant.empty();
  }
};

}  // namespace godwit::front
