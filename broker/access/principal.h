// A principal is the proven identity of a client. It is part of every session key check (P-17).
#pragma once

#include <string_view>

#include "base/containers/compact_text.h"
#include "base/ids.h"
#include "broker/access/grant.h"
#include "broker/mqtt/text/gateway_names.h"

namespace godwit::access {

// Anonymous is a principal too: a user cannot resume an anonymous session, and an anonymous client
// cannot resume a user's session.
struct Principal {
  TenantId tenant;
  CompactText user_name;  // Empty exactly if anonymous.
  Grant grant = {};

  [[nodiscard]] bool anonymous() const { return user_name.empty(); }
  [[nodiscard]] bool binds_client_id() const { return !grant.empty() && grant->binds_client_id; }
  // Equality decides who owns a session. It ignores the grant, so a renewed token keeps the
  // session.
  friend bool operator==(const Principal& a, const Principal& b) {
    return a.tenant == b.tenant && a.user_name == b.user_name;
  }
};

// A subject makes a request: it is a principal with its client id. It is borrowed for one call.
struct Subject {
  const Principal& principal;
  std::string_view client_id;  // The client of a tenant has its stored id here.
  bool is_connector = false;   // It is a part of the broker, and has all rights.
  // The caller knows that the client has no tenant. Without tenants, it may have chosen any id.
  bool has_no_tenant = false;

  [[nodiscard]] mqtt::TenantClient client() const {
    return has_no_tenant ? mqtt::TenantClient{{}, client_id} : mqtt::split_client_id(client_id);
  }

  // Returns the id that a rule sees. The client of a gateway has not chosen its id, so the user
  // name stands in: in every deny, and in an allow if the login binds the two.
  [[nodiscard]] std::string_view client_id_in(bool is_allow) const {
    if (is_allow && principal.binds_client_id()) {
      return principal.user_name.view();
    }
    return client_id.starts_with('$') ? id_behind_dollar(is_allow) : client_id;
  }
  [[nodiscard, gnu::noinline]] std::string_view id_behind_dollar(bool is_allow) const {
    const std::string_view own = client().id;
    return !is_allow && mqtt::is_of_gateway(own) ? principal.user_name.view() : own;
  }
};

// A pattern that ends in `*` is a prefix, which an empty name does not have. The empty pattern
// takes every name.
[[nodiscard]] inline bool fits_pattern(std::string_view name, std::string_view pattern) {
  if (pattern.ends_with('*')) {
    return !name.empty() && name.starts_with(pattern.substr(0, pattern.size() - 1));
  }
  return pattern.empty() || name == pattern;
}

}  // namespace godwit::access
