// Plays scripts in child processes, so that a failed CHECK or an endless loop is a finding like any
// other. The calling process must have one thread.
#pragma once

#include <sys/types.h>
#include <cstdio>
#include <functional>
#include <map>
#include <vector>

#include "tests/sim/cluster/judge/outcome.h"
#include "tests/sim/cluster/script/script.h"

namespace godwit::cluster_sim {

inline constexpr std::string_view kBranchPrefix = "branch ";

class Children {
 public:
  Children() = default;
  Children(const Children&) = delete;
  Children& operator=(const Children&) = delete;
  ~Children();

  // `done` gets all that the child has printed, within a later `wait`. It may start children.
  using Done = std::function<void(const std::string& output)>;
  void start(const std::function<void()>& work, Done done);
  // Waits until at most so many children run.
  void wait(std::size_t most = 0);

 private:
  struct Child {
    std::FILE* output = nullptr;
    Done done;
  };
  std::map<pid_t, Child> running_;
};

// A child calls this for each of its scripts.
void play_and_print(const Script& script);
// If the child has died, the last outcome has the finding "crash".
[[nodiscard]] std::vector<Outcome> outcomes_in(const std::string& output);
[[nodiscard]] Outcome play_apart(const Script& script);

}  // namespace godwit::cluster_sim
