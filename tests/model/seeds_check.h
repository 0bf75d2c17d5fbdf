// The main() of a checker that plays one trace per seed.
#pragma once

#include <string>

#include "tests/model/reference.h"

namespace godwit::model {

struct SeedsCheck {
  std::string name;  // The program's name.
  std::string about;
  Under under = Under::kNodeWithStore;
};

[[nodiscard]] int check_seeds(int count, char** values, const SeedsCheck& check);

}  // namespace godwit::model
