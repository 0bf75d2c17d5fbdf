#include "broker/app/run.h"

#ifdef GODWIT_MUTANTS
#include <cstdlib>

#include "base/mutant.h"
#endif

// jemalloc reads its options here. Without a thread of its own it gives memory back only while the
// program allocates, so a node that is quiet after a storm would keep all of it. And by default it
// returns blocks of 8 MiB at once, so that every large message would pay for new pages.
extern "C" {
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
const char* malloc_conf = "background_thread:true,max_background_threads:1,oversize_threshold:0";
}

int main(int argc, char** argv) {
#ifdef GODWIT_MUTANTS
  // So that tests/checker meets planted bugs in a whole broker.
  if (const char* number = std::getenv("PLANTED_BUG"); number != nullptr) {
    godwit::plant_mutant(static_cast<std::uint32_t>(std::atoi(number)));
  }
#endif
  return godwit::app::run(argc, argv);
}
