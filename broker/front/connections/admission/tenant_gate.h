// These functions put a client into its tenant, and check later that it still belongs there.
//
// Thread: the front's. Pure.
#pragma once

#include <optional>

#include "broker/front/common/settings.h"
#include "broker/front/state/connection.h"
#include "broker/tenancy/tenants.h"

namespace godwit::front {

// Chooses the tenant of a client that has logged in, and gives `connect` the stored client id and
// the mounted will. For a connection that another front has handed over, it repeats the choice.
[[nodiscard]] std::optional<tenancy::Refusal> enter_tenant(Connection& connection,
                                                           PendingConnect& connect,
                                                           const FrontSettings& settings);
// Counts the connection for the quota of its tenant, if it has one. The call may be repeated.
[[nodiscard]] std::optional<tenancy::Refusal> count_for_tenant(Connection& connection,
                                                               const PendingConnect& connect,
                                                               const FrontSettings& settings);
// Returns why the client may not stay, now that the tenants or its login have changed.
[[nodiscard]] std::optional<tenancy::Refusal> review_tenant(Connection& connection,
                                                            const access::Principal& principal,
                                                            const FrontSettings& settings);

}  // namespace godwit::front
