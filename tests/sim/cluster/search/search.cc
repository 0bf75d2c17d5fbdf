#include "tests/sim/cluster/search/search.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <algorithm>
#include <chrono>
#include <fstream>
#include <set>

#include "tests/sim/cluster/script/draw.h"
#include "tests/sim/cluster/script/shrink.h"
#include "tests/sim/cluster/search/apart.h"

namespace godwit::cluster_sim {

namespace {

using WallClock = std::chrono::steady_clock;
using Minutes = std::chrono::duration<double, std::ratio<60>>;

// A branch is listed if less than one in so many seeds reach it, because a search may miss it.
constexpr std::size_t kSeldom = 200;

double cpu_minutes_of_children() {
  rusage used{};
  ::getrusage(RUSAGE_CHILDREN, &used);
  return Minutes(std::chrono::seconds(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
                 std::chrono::microseconds(used.ru_utime.tv_usec + used.ru_stime.tv_usec))
      .count();
}

class Search {
 public:
  explicit Search(const SearchOptions& options) : options_(options) {
    for (const Quotation& one : kExcuses) {
      counts_[name_of(one)] = 0;
    }
  }

  bool run() {
    // Seeds share a child, because a new one has to fault its memory in.
    const std::uint64_t batch = options_.stops_at_first ? 2 : 10;
    const std::uint64_t end = options_.minutes > 0 ? UINT64_MAX : options_.first + options_.count;
    for (std::uint64_t seed = options_.first; seed < end && goes_on(); seed += batch) {
      play(seed, std::min(end, seed + batch));
      children_.wait(options_.jobs - 1);
    }
    children_.wait();
    const bool has_reached_all = report();
    for (const auto& [kind, seeds] : seeds_of_) {
      keep_shrunk(kind, *seeds.begin());
      children_.wait(options_.jobs - 1);
    }
    children_.wait();
    return !has_failed_ && (has_reached_all || !options_.demands_branches);
  }

 private:
  bool goes_on() {
    const double minutes = Minutes(WallClock::now() - began_).count();
    if (minutes >= told_minutes_ + 1) {
      fmt::print("{} seeds after {} min\n", played_, ++told_minutes_);
    }
    return !(has_failed_ && options_.stops_at_first) &&
           (options_.minutes == 0 || minutes < options_.minutes);
  }

  void play(std::uint64_t first, std::uint64_t end) {
    const auto work = [&] {
      for (std::uint64_t seed = first; seed < end; ++seed) {
        play_and_print(draw_script(seed, options_.theme));
      }
    };
    children_.start(work, [this, first, end](const std::string& output) {
      std::uint64_t seed = first;
      for (const Outcome& outcome : outcomes_in(output)) {
        take(seed++, outcome);
      }
      if (seed < end) {
        play(seed, end);
      }
    });
  }

  void take(std::uint64_t seed, const Outcome& outcome) {
    constexpr std::size_t kToldMax = 5;
    ++played_;
    for (const auto& [name, count] : outcome.counts) {
      // A branch counts once for each seed that reaches it.
      counts_[name] += name.starts_with(kBranchPrefix) ? std::min<std::size_t>(count, 1) : count;
    }
    for (const auto& [kind, text] : outcome.findings) {
      seeds_of_[kind].insert(seed);
      if (seeds_of_[kind].size() <= kToldMax) {
        has_failed_ = true;
        fmt::print("FAILED: seed {}: {}: {}\n", seed, kind, text);
      }
    }
  }

  // Returns whether every rare branch was reached.
  bool report() {
    counts_.erase("trace");
    const auto mean = [&](const char* name) {
      const auto sum = counts_.extract(name);
      return sum ? static_cast<double>(sum.mapped()) / static_cast<double>(played_) : 0;
    };
    fmt::print(
        "{} seeds from {}, {:.0f} a CPU minute. A seed has {:.1f} faults and {:.0f} acknowledged "
        "messages in {:.0f} s.\n",
        played_, options_.first, static_cast<double>(played_) / cpu_minutes_of_children(),
        mean("faults"), mean("acknowledged"), mean("seconds"));
    std::string unreached;
    for (const auto& [name, count] : counts_) {
      if (!name.starts_with(kBranchPrefix)) {
        fmt::print("{:>9}  {}\n", count, name);
      } else if (count == 0) {
        unreached += fmt::format("never reached: {}\n", name.substr(kBranchPrefix.size()));
      } else if (count * kSeldom < played_) {
        fmt::print("{:>9}  seeds reach: {}\n", count, name.substr(kBranchPrefix.size()));
      }
    }
    fmt::print("{}", unreached);
    for (const auto& [kind, seeds] : seeds_of_) {
      fmt::print("FAILED: {} in {} seeds, first in seed {}\n", kind, seeds.size(), *seeds.begin());
    }
    return unreached.empty();
  }

  void keep_shrunk(const std::string& kind, std::uint64_t seed) {
    const auto work = [&] {
      const Script script =
          shrink(draw_script(seed, options_.theme), options_.shrink_tries,
                 [&](const Script& one) { return play_apart(one).findings.contains(kind); });
      const std::filesystem::path file = options_.found / fmt::format("{}-{}.txt", kind, seed);
      std::filesystem::create_directories(options_.found);
      std::ofstream out(file);
      out << "# " << play_apart(script).findings[kind] << "\n" << text_of(script) << std::flush;
      fmt::print("{} {} lines to {}\n", out ? "wrote" : "could not write", script.size(),
                 file.string());
    };
    children_.start(work, [](const std::string& output) { fmt::print("{}", output); });
  }

  const SearchOptions& options_;
  const WallClock::time_point began_ = WallClock::now();
  int told_minutes_ = 0;
  Children children_;
  std::size_t played_ = 0;
  bool has_failed_ = false;
  std::map<std::string, std::size_t> counts_;
  std::map<std::string, std::set<std::uint64_t>> seeds_of_;  // By the kind of finding.
};

}  // namespace

bool search(const SearchOptions& options) { return Search(options).run(); }

}  // namespace godwit::cluster_sim
