// This helper counts the calls of operator new, for tests that check that nothing is allocated.
#pragma once

#include <cstddef>

namespace godwit::routing::testing {

// Returns the number of calls so far.
[[nodiscard]] std::size_t allocation_count();

}  // namespace godwit::routing::testing
