// godwit_cluster_sim: brokers with their clients, disks, clocks and network in one thread.

#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "base/mutant.h"
#include "tests/sim/cluster/play/world.h"
#include "tests/sim/cluster/script/draw.h"
#include "tests/sim/cluster/search/search.h"

namespace godwit::cluster_sim {
namespace {

bool tell(const Script& script) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // The last lines before a failed CHECK count most.
  const Outcome outcome = play(script, true);
  for (const auto& [kind, text] : outcome.findings) {
    fmt::print("FAILED: {}: {}\n", kind, text);
  }
  return outcome.findings.empty();
}

// The second run plays the text of the script, with other addresses in memory.
bool is_the_same_twice(const SearchOptions& options, std::uint64_t count) {
  for (std::uint64_t seed = options.first; seed < options.first + count; ++seed) {
    const Script script = draw_script(seed, options.theme);
    if (play(script).counts != play(parse_script(text_of(script))).counts) {
      fmt::print("FAILED: seed {} is not the same twice\n", seed);
      return false;
    }
  }
  fmt::print("{} seeds, each the same twice\n", count);
  return true;
}

int run(int count, char** values) {
  SearchOptions options;
  std::uint64_t seed = 0;
  std::uint64_t twice = 0;
  std::uint32_t mutant = 0;
  std::string script;
  std::string replayed;
  std::vector<std::string> themes;
  for (const Theme& theme : kThemes) {
    themes.emplace_back(theme.name);
  }
  CLI::App app{"Brokers, clients, disks and clocks in one thread, under overlapping faults",
               "godwit_cluster_sim"};
  app.add_option("--first", options.first, "from this seed on (1)")->check(CLI::PositiveNumber);
  app.add_option("--count", options.count, "so many seeds (1000)")->check(CLI::PositiveNumber);
  app.add_option("--minutes", options.minutes, "search for so long instead")
      ->check(CLI::PositiveNumber);
  app.add_option("--jobs", options.jobs, "processes (1)")->check(CLI::Range(1, 1024));
  app.add_option("--theme", options.theme, "only this theme")->check(CLI::IsMember(themes));
  app.add_flag("--stop", options.stops_at_first, "stop at the first failure");
  app.add_option("--shrink", options.shrink_tries, "runs for shrinking a failure (300)");
  app.add_option("--found", options.found, "the folder for shrunk scripts (build/found)");
  app.add_flag("--all-branches", options.demands_branches, "fail if a rare branch is not reached");
  app.add_option("--seed", seed, "play only this seed, and print every event");
  app.add_option("--script", script, "play this script, and print every event");
  app.add_option("--replay", replayed, "play this script or those of this folder quietly");
  app.add_option("--determinism", twice, "play so many seeds twice, and compare");
  app.add_option("--mutant", mutant, "switch on a planted bug");
  CLI11_PARSE(app, count, values);
#ifdef GODWIT_MUTANTS
  plant_mutant(mutant);
#else
  if (mutant != 0 || options.demands_branches) {
    throw std::invalid_argument("only the preset mutants has planted bugs and counts branches");
  }
#endif
  bool is_well = false;
  if (seed != 0 || !script.empty()) {
    is_well = tell(script.empty() ? draw_script(seed, options.theme) : read_script(script));
  } else if (!replayed.empty()) {
    is_well = replay(replayed, options.jobs);
  } else if (twice > 0) {
    is_well = is_the_same_twice(options, twice);
  } else {
    is_well = search(options);
  }
  return is_well ? 0 : 1;
}

}  // namespace
}  // namespace godwit::cluster_sim

int main(int count, char** values) {
  try {
    return godwit::cluster_sim::run(count, values);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 2;
  }
}
