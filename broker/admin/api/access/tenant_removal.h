// A removal erases all that a new tenant with the same name or mount could find. Each step can be
// repeated, and the tenant's record says that it has begun. So any node can finish it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/admin/api/call.h"

namespace godwit::admin {

struct TenantRemoval {
  std::string message;
  // These three count what is erased since the first request.
  std::uint64_t sessions = 0;
  std::uint64_t retained = 0;
  std::uint64_t delayed = 0;
  std::vector<std::string> remains = {};
  std::optional<std::string> next =
      {};  // The time has run out, and this cursor continues the work.
  std::vector<Missing> missing = {};
};
GODWIT_FIELDS(TenantRemoval, message, sessions, retained, delayed, remains, next, missing);

[[nodiscard]] Outcome<TenantRemoval> remove_tenant(const Call& call);

}  // namespace godwit::admin
