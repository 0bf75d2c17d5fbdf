#include "tests/testkit/seeds.h"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <mutex>
#include <thread>
#include <vector>

#include "base/mutant.h"

namespace godwit::testkit {
namespace {

struct Arguments {
  std::uint64_t seed = 0;
  std::uint64_t first = 1;
  std::uint64_t count = 1000;
  std::uint64_t determinism = 0;
  unsigned jobs = 1;
  std::uint32_t mutant = 0;
};

// A failed CHECK ends the process; the current seed is recorded so that it can be reported.
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
thread_local std::uint64_t seed_of_thread = 0;

extern "C" void tell_seed_of_abort(int /*signal*/) {
  std::array<char, 64> line{};
  const int size = std::snprintf(line.data(), line.size(), "aborted: seed %llu\n",
                                 static_cast<unsigned long long>(seed_of_thread));
  if (size > 0) {
    static_cast<void>(!::write(STDOUT_FILENO, line.data(), static_cast<std::size_t>(size)));
  }
}

class Searching {
 public:
  Searching(const SeedProgram& program, const Arguments& arguments)
      : program_(program), arguments_(arguments), next_(arguments.first) {}

  int search() {
    std::vector<std::thread> threads;
    for (unsigned job = 0; job < arguments_.jobs; ++job) {
      threads.emplace_back([this] { work(); });
    }
    for (std::thread& thread : threads) {
      thread.join();
    }
    if (found_seed_ != 0) {
      fmt::print("FAILED: seed {}: {}\n", found_seed_, found_);
      fmt::print("{} --seed {} tells what happened\n", program_.name, found_seed_);
      return 1;
    }
    using Hours = std::chrono::duration<double, std::ratio<3600>>;
    const std::string time =
        simulated_ == Duration::zero()
            ? ""
            : fmt::format("{:.1f} simulated hours, ", Hours(simulated_).count());
    fmt::print("{} seeds from {}, {:.2f} million steps, {}{} messages acknowledged: no violation\n",
               arguments_.count, arguments_.first, static_cast<double>(steps_) / 1e6, time,
               acknowledged_);
    return 0;
  }

 private:
  void work() {
    while (!stop_) {
      const std::uint64_t seed = next_++;
      if (seed >= arguments_.first + arguments_.count) {
        return;
      }
      seed_of_thread = seed;
      const SeedOutcome outcome = program_.run(seed, false);
      const std::lock_guard lock(mutex_);
      acknowledged_ += outcome.acknowledged;
      steps_ += outcome.steps;
      simulated_ += outcome.simulated;
      if (!outcome.violation.empty() && (found_seed_ == 0 || seed < found_seed_)) {
        found_seed_ = seed;
        found_ = outcome.violation;
        stop_ = true;
      }
    }
  }

  const SeedProgram& program_;
  const Arguments& arguments_;
  std::atomic<std::uint64_t> next_;
  std::atomic<bool> stop_ = false;
  std::mutex mutex_;
  std::size_t acknowledged_ = 0;
  std::size_t steps_ = 0;
  Duration simulated_{};
  std::uint64_t found_seed_ = 0;  // The lowest seed that failed; 0 means none.
  std::string found_;
};

int tell_one(const SeedProgram& program, std::uint64_t seed) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // The last lines before a failed CHECK count most.
  seed_of_thread = seed;
  const SeedOutcome outcome = program.run(seed, true);
  fmt::print("seed {}: {} steps, {} messages acknowledged, trace {:016x}: {}\n", seed,
             outcome.steps, outcome.acknowledged, outcome.trace,
             outcome.violation.empty() ? "no violation" : outcome.violation);
  return outcome.violation.empty() ? 0 : 1;
}

int run_twice(const SeedProgram& program, std::uint64_t first, std::uint64_t count) {
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    seed_of_thread = seed;
    const SeedOutcome once = program.run(seed, false);
    const SeedOutcome again = program.run(seed, false);
    if (once.trace != again.trace || once.steps != again.steps) {
      fmt::print("seed {} is not the same twice: {:016x} after {} steps, {:016x} after {}\n", seed,
                 once.trace, once.steps, again.trace, again.steps);
      return 1;
    }
  }
  fmt::print("{} seeds, each the same twice\n", count);
  return 0;
}

}  // namespace

int run_seeds(int count, char** values, const SeedProgram& program) {
  Arguments arguments;
  CLI::App app{program.about, program.name};
  const auto* seed = app.add_option("--seed", arguments.seed, "only this seed, and tell it");
  app.add_option("--first", arguments.first, "from this seed on (1)")->check(CLI::PositiveNumber);
  app.add_option("--count", arguments.count, "so many seeds (1000)");
  app.add_option("--jobs", arguments.jobs, "threads (1)")->check(CLI::Range(1, 64));
  app.add_option("--determinism", arguments.determinism, "run so many seeds twice and compare");
  app.add_option("--mutant", arguments.mutant, "switch on a planted bug (preset mutants only)");
  CLI11_PARSE(app, count, values);
  if (arguments.mutant != 0) {
#ifdef GODWIT_MUTANTS
    plant_mutant(arguments.mutant);
#else
    fmt::print("this build has no planted bugs; build the preset mutants\n");
    return 2;
#endif
  }
  std::signal(SIGABRT, tell_seed_of_abort);
  if (!seed->empty()) {
    return tell_one(program, arguments.seed);
  }
  if (arguments.determinism > 0) {
    return run_twice(program, arguments.first, arguments.determinism);
  }
  return Searching(program, arguments).search();
}

}  // namespace godwit::testkit
