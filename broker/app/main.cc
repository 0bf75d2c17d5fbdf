#include "broker/app/run.h"

#ifdef GODWIT_MUTANTS
#include <cstdlib>

#include "base/mutant.h"
#endif

// jemalloc reads its options here. Without a background thread it frees memory only while the
// program allocates, so a node that is idle after a load peak would keep all of it. By default it
// also returns blocks of 8 MiB at once, so every large message would pay for new pages.
extern "C" {
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
const char* malloc_conf = "background_thread:true,max_background_threads:1,oversize_threshold:0";
}

int main(int argc, char** argv) {
#ifdef GODWIT_MUTANTS
  // This lets tests/checker run a whole broker with a planted bug.
  if (const char* number = std::getenv("PLANTED_BUG"); number != nullptr) {
    godwit::plant_mutant(static_cast<std::uint32_t>(std::atoi(number)));
  }
#endif
  return godwit::app::run(argc, argv);
}
