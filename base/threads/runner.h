// Runs one function (the body) on one named thread. The owner tells the body to stop, then joins.
//
// The simulator runs the same bodies without threads; only production uses this class.
#pragma once

#include <functional>
#include <string>
#include <thread>

namespace godwit {

class ThreadRunner {
 public:
  ThreadRunner() = default;
  ThreadRunner(const ThreadRunner&) = delete;
  ThreadRunner& operator=(const ThreadRunner&) = delete;
  // Joins the thread. The owner must already have told the body to stop.
  ~ThreadRunner() { join(); }

  // `name` has at most 15 characters and is shown by top -H. The body returns when told to stop.
  void start(const std::string& name, std::function<void()> body);
  void join();

 private:
  std::thread thread_;
};

}  // namespace godwit
