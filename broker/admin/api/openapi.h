// These functions write the OpenAPI 3.1 document of all routes, and the body of a problem. They are
// pure, and any thread may call them.
#pragma once

#include <string>

#include "broker/admin/agent/problem.h"

namespace godwit::admin {

[[nodiscard]] const std::string& openapi_document();
// Returns an object of RFC 9457.
[[nodiscard]] std::string problem_document(const Problem& problem);

}  // namespace godwit::admin
