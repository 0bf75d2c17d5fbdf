// Plays each path of a scene to the broker, and compares what arrives with the model.
#pragma once

#include <string>

#include "tests/model/rights/scene.h"

namespace godwit::rights {

// Returns the first disagreement, or an empty text.
[[nodiscard]] std::string play(const Scene& scene);

}  // namespace godwit::rights
