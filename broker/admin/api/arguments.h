// These functions find the route of a request, and check its arguments against that route. A
// handler sees only valid arguments. They are pure, and any thread may call them.
#pragma once

#include <string_view>

#include "broker/access/address_range.h"
#include "broker/admin/agent/problem.h"
#include "broker/admin/api/route.h"
#include "broker/admin/json.h"

namespace godwit::admin {

// Returns the routes with the path of `target`, whatever their methods.
[[nodiscard]] std::vector<const Route*> routes_at(std::string_view target);

// Returns an object with the arguments from path, query and body, and the defaults of the others.
// An unknown name is refused, so that a mistyped condition does not widen a request.
[[nodiscard]] Outcome<Json> read_arguments(const Route& route, std::string_view target,
                                           std::string_view body);

// Returns the one spelling of a range. A single address is spelt as in the facts of a connection.
[[nodiscard]] std::string spelling_of(const access::AddressRange& range);

}  // namespace godwit::admin
