// These functions are shared by the routes of tenants.
#pragma once

#include <string>

#include "broker/admin/api/access/records.h"

namespace godwit::admin {

// Returns the argument `name`.
[[nodiscard]] Outcome<std::string> tenant_name_of(const Call& call);
// Fails if the file of a node that answers has the tenant. `advice` is a sentence.
[[nodiscard]] Outcome<void> require_not_in_file(const Call& call, const std::string& name,
                                                std::string_view advice);
// Fails if the definition has a flaw, or if its mount is nested with that of another tenant.
[[nodiscard]] Outcome<void> check_mount(const tenancy::Definition& definition,
                                        const tenancy::Tenants& tenants);
[[nodiscard]] Outcome<Done> store_tenant(const Call& call, const tenancy::Definition& definition,
                                         tenancy::State state, std::string message);

}  // namespace godwit::admin
