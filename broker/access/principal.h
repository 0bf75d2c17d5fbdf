// A principal is the proven identity of a client. It is part of every session key check (P-17).
#pragma once

#include <string_view>

#include "base/containers/compact_text.h"
#include "base/ids.h"
#include "broker/access/grant.h"

namespace godwit::access {

// Anonymous is a principal too: a user cannot resume an anonymous session, and an anonymous client
// cannot resume a user's session.
struct Principal {
  TenantId tenant;
  CompactText user_name;  // Empty exactly if anonymous.
  Grant grant = {};

  [[nodiscard]] bool anonymous() const { return user_name.empty(); }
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
};

}  // namespace godwit::access
