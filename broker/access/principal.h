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
  std::string_view client_id;
  bool is_connector = false;  // It is a part of the broker, and has all rights.

  // Returns the id that a rule sees. The client of a gateway has not chosen its id, so the user
  // name stands in: in every deny, and in an allow if the login binds the two.
  [[nodiscard]] std::string_view client_id_in(bool is_allow) const {
    const bool goes_by_user =
        is_allow ? principal.binds_client_id() : mqtt::is_of_gateway(client_id);
    return goes_by_user ? principal.user_name.view() : client_id;
  }
};

}  // namespace godwit::access
