#include "tests/sim/cluster/search/apart.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <csignal>
#include <sstream>
#include <utility>

#include "base/check.h"
#include "base/telemetry/rare_branch.h"
#include "tests/sim/cluster/play/world.h"

namespace godwit::cluster_sim {

Children::~Children() {
  for (const auto& [id, child] : running_) {
    ::kill(id, SIGKILL);
    ::waitpid(id, nullptr, 0);
    std::fclose(child.output);
  }
}

void Children::start(const std::function<void()>& work, Done done) {
  std::fflush(stdout);
  std::FILE* output = std::tmpfile();
  const pid_t id = ::fork();
  CHECK(output != nullptr && id >= 0);
  if (id > 0) {
    running_[id] = {output, std::move(done)};
    return;
  }
  constexpr rlimit kCpuSeconds{600, 600};
  constexpr rlimit kNoCore{0, 0};
  ::setrlimit(RLIMIT_CPU, &kCpuSeconds);
  ::setrlimit(RLIMIT_CORE, &kNoCore);
  ::dup2(::fileno(output), STDOUT_FILENO);
  ::dup2(::fileno(output), STDERR_FILENO);
  [&]() noexcept { work(); }();  // No exception may return into the frames of the parent.
  std::fflush(stdout);
  ::_exit(0);
}

void Children::wait(std::size_t most) {
  while (running_.size() > most) {
    const auto child = running_.extract(::wait(nullptr));
    CHECK(!child.empty());
    std::FILE* file = child.mapped().output;
    std::fseek(file, 0, SEEK_END);
    std::string output(static_cast<std::size_t>(std::ftell(file)), ' ');
    CHECK(std::fseek(file, 0, SEEK_SET) == 0);
    output.resize(std::fread(output.data(), 1, output.size(), file));
    std::fclose(file);
    child.mapped().done(output);
  }
}

void play_and_print(const Script& script) {
  fmt::print("@begin\n");
  std::fflush(stdout);
  Outcome outcome = play(script);
#ifdef GODWIT_MUTANTS
  for (auto& [name, times] : rare_branches()) {
    outcome.counts[std::string(kBranchPrefix).append(name)] = times.exchange(0);
  }
#endif
  for (const auto& [kind, text] : outcome.findings) {
    fmt::print("@finding {} {}\n", kind, text);
  }
  for (const auto& [name, count] : outcome.counts) {
    fmt::print("@count {} {}\n", count, name);
  }
  fmt::print("@end\n");
}

// Any other line is the complaint of a CHECK, a sanitizer or the test kit.
std::vector<Outcome> outcomes_in(const std::string& output) {
  std::vector<Outcome> all(1);
  bool has_ended = false;
  std::istringstream rows(output);
  for (std::string row; std::getline(rows, row);) {
    std::istringstream words(row);
    std::string mark;
    std::string first;
    std::string rest;
    std::getline(words >> mark >> first >> std::ws, rest);
    if (std::exchange(has_ended, mark == "@end")) {
      all.emplace_back();
    }
    if (mark == "@finding") {
      all.back().find(first, rest);
    } else if (mark == "@count") {
      all.back().counts[rest] = parse_number(first);
    } else if (!mark.starts_with('@')) {
      all.back().findings["crash"] += row + " ";
    }
  }
  all.back().find("crash", has_ended ? "" : "the process has died");
  return all;
}

Outcome play_apart(const Script& script) {
  Outcome outcome;
  Children children;
  children.start([&] { play_and_print(script); },
                 [&](const std::string& output) { outcome = outcomes_in(output).back(); });
  children.wait();
  return outcome;
}

}  // namespace godwit::cluster_sim
