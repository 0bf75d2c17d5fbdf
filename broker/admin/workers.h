// Workers runs jobs that block on a few threads. A thread starts only when a job finds none idle,
// so a node that nobody administers has none.
//
// Any thread may call `post`. The owner calls `stop`.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <string>

#include "base/threads/runner.h"

namespace godwit::admin {

class Workers {
 public:
  static constexpr std::size_t kThreadsMax = 4;
  static constexpr std::size_t kWaitingMax = 64;

  explicit Workers(std::string name) : name_(std::move(name)) {}
  ~Workers() { stop(); }
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  // Returns false, and drops the job, if too many wait or the workers have stopped.
  [[nodiscard]] bool post(std::function<void()> job);
  // Returns when all jobs that were posted have ended.
  void stop();

 private:
  void run();

  const std::string name_;
  std::mutex mutex_;  // Guards the following fields.
  std::condition_variable changed_;
  std::deque<std::function<void()>> jobs_;
  std::deque<ThreadRunner> threads_;
  std::size_t idle_ = 0;
  bool is_stopping_ = false;
};

}  // namespace godwit::admin
