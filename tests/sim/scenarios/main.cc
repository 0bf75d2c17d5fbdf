// cluster_scenarios [--mutant N] [options of GoogleTest]

#include <gtest/gtest.h>

#include <string>

#include "base/mutant.h"

int main(int count, char** values) {
  testing::InitGoogleTest(&count, values);
#ifdef GODWIT_MUTANTS
  if (count == 3 && std::string(values[1]) == "--mutant") {
    godwit::plant_mutant(static_cast<std::uint32_t>(std::stoul(values[2])));
    count = 1;
  }
#endif
  return count == 1 ? RUN_ALL_TESTS() : 2;
}
