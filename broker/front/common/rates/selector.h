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

  [[nodiscard]] bool matches(const Candidate& who) const {
    const access::Grant& grant = who.principal.grant;
    const std::string_view name = who.principal.user_name.view();
    return fits(name, user) &&
           (fits(who.client_id, client_id) ||
            (who.principal.binds_client_id() && fits(name, client_id))) &&
           (role.empty() || (!grant.empty() && grant->has_role(role))) &&
           (listener.empty() || listener == who.listener);
  }
  [[nodiscard]] bool needs_login() const {
    return !user.empty() || !client_id.empty() || !role.empty();
  }
  [[nodiscard]] static bool fits(std::string_view name, std::string_view pattern) {
    if (pattern.ends_with('*')) {
      return !name.empty() && name.starts_with(pattern.substr(0, pattern.size() - 1));
    }
    return pattern.empty() || name == pattern;
  }
};

}  // namespace godwit::front
