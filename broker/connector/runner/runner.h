// A Runner is the thread of one connector, for one connection to its session. It never connects
// again by itself, because each CONNECT takes the session from whichever node has it by then.
//
// The node owns it. Any thread may call its functions.
#pragma once

#include <atomic>

#include "base/os/file.h"
#include "base/threads/runner.h"
#include "broker/connector/runner/board.h"
#include "broker/connector/runner/surroundings.h"

namespace godwit::runner {

class Runner {
 public:
  // Starts the thread. `node` and `board` outlive the runner. The thread calls `ended` last.
  Runner(const Surroundings& node, Task task, Board& board, std::function<void()> ended);
  // Stops the thread, and waits for it.
  ~Runner() { stop(); }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // Does not wait.
  void stop();
  void join() { thread_.join(); }
  [[nodiscard]] const Task& task() const { return task_; }
  [[nodiscard]] bool is_subscribed() const { return is_subscribed_; }
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }

 private:
  [[nodiscard]] Result<void> run();
  void report(const Result<void>& end);

  const Surroundings& node_;
  const Task task_;
  Board& board_;
  const Log log_;
  const os::Descriptor stop_;
  std::atomic<bool> is_subscribed_ = false;
  std::atomic<bool> is_stopped_ = false;
  std::atomic<bool> has_ended_ = false;
  ThreadRunner thread_;
};

}  // namespace godwit::runner
