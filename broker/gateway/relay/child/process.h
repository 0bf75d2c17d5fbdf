// A Process is the node's handle of a child. Thread: one at a time. The kernel kills the child when
// the thread that has started it ends.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "broker/gateway/relay/child/program.h"

namespace godwit::child {

class Process {
 public:
  // The child gets only those variables of `environment` that the loader and the sanitizers read.
  [[nodiscard]] static Result<std::unique_ptr<Process>> start(
      const Options& options, std::span<const std::string> environment);
  // Kills the child, and waits for its end.
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Blocks until the child is in its sandbox, or returns why it is not. Its kAlive stays unread.
  [[nodiscard]] Result<void> wait_until_ready(Duration longest);
  // Gives the caller the node's end of the pair, which does not block.
  [[nodiscard]] int take_pair() { return std::exchange(pair_, -1); }
  void kill() const;
  // Returns how the child has ended, such as "signal 9", or nothing while it runs.
  [[nodiscard]] const std::optional<std::string>& ending();
  [[nodiscard]] int pid() const { return pid_; }

 private:
  Process(int its_pid, int pair) : pid_(its_pid), pair_(pair) {}
  void reap(int flags);

  const int pid_;
  int pair_;
  std::optional<std::string> ending_;
};

}  // namespace godwit::child
