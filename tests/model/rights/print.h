// Prints scenes as JSON, for people and for tests/identity/test_model.py.
#pragma once

#include <cstdint>
#include <string>

#include "tests/model/rights/scene.h"

namespace godwit::rights {

[[nodiscard]] std::string json_of(const Scene& scene);

// Prints so many scenes for a real cluster, one in a line. Each is there for MQTT and for a
// gateway, whose client ids have a slash. Tokens can express their grants, the rules stay the same,
// and only the third grant differs. At least one topic arrives on each path but `group`.
void print_sample(std::uint64_t first, std::uint64_t count);

}  // namespace godwit::rights
