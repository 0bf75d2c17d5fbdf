#include <unistd.h>

#include "base/os/open_files.h"
#include "base/os/processors.h"
#include "broker/cli/command_line.h"
#include "broker/gateway/relay/child/program.h"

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
  if (argc > 1 && argv[1] == godwit::child::kCommand) {
    godwit::child::run({argv + 2, argv + argc});
  }
#ifdef GODWIT_MUTANTS
  // This lets tests/checker run a whole broker with a planted bug.
  if (const char* number = std::getenv("PLANTED_BUG"); number != nullptr) {
    godwit::plant_mutant(static_cast<std::uint32_t>(std::atoi(number)));
  }
#endif
  godwit::os::fill_standard_descriptors();
  // This is the only place that reads the environment of the process.
  godwit::config::Environment environment;
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable) {
    environment.emplace_back(*variable);
  }
  godwit::cli::Command command = godwit::cli::parse_command_line(argc, argv, environment);
  if (auto* sources = command.sources()) {
    sources->cgroup = godwit::os::own_cgroup_limits();
    sources->processors = godwit::os::allowed_processors();
  }
  return command.run();
}
