// The main() of a simulator in which one seed decides everything. It searches many seeds on a few
// threads, prints the run of one seed, or checks that each seed gives the same run twice.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/time.h"

namespace godwit::testkit {

struct SeedOutcome {
  std::string violation;  // Empty: none.
  std::size_t acknowledged = 0;
  std::size_t steps = 0;
  Duration simulated{};     // Simulated time of the run; zero means not reported.
  std::uint64_t trace = 0;  // A hash of the run's events; 0 means not computed.
};

struct SeedProgram {
  std::string name;
  std::string about;
  // Runs one seed. If `readable` is true, it prints the events to standard output.
  std::function<SeedOutcome(std::uint64_t seed, bool readable)> run;
};

[[nodiscard]] int run_seeds(int count, char** values, const SeedProgram& program);

}  // namespace godwit::testkit
