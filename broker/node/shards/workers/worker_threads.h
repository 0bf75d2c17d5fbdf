// WorkerThreads does the jobs of one round on several threads, while its owner does other work.
//
// A thread does the jobs whose home it is, and then takes those that others have not begun. A round
// ends with its last job, so a thread that stalls between jobs delays nothing. No lock is used.
//
// Waking a thread costs more than a small job. So the time of the last job with each key is kept,
// and a round gets only as many threads as it is likely to keep busy.
//
// Only the owner's thread calls the functions.
#pragma once

#include <semaphore.h>
#include <atomic>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "base/threads/mailbox.h"
#include "base/threads/runner.h"
#include "base/time.h"

namespace godwit::node {

class WorkerThreads {
 public:
  // A round gets one thread for each such time. The owner begins a shorter round itself, and
  // passes the rest on when it has spent this time.
  static constexpr Duration kWorthAThread = std::chrono::microseconds(150);

  struct Job {
    std::size_t key = 0;  // No two jobs of a round have the same.
    std::uint16_t home = 0;
    bool may_be_long = false;  // It is worth a thread, however short the last one was.
  };

  struct Needs {
    std::string name;  // The threads are NAME-0, NAME-1 and so on.
    std::size_t threads = 0;
    std::size_t keys = 0;  // All keys are smaller.
    // `job` is the place in the round. Calls with the same `thread` never overlap. The result is
    // false if work is left for the next round.
    std::function<bool(std::size_t thread, std::size_t job)> work;
    const Clock& clock;
    Waker& owner;  // The thread that ends a round calls it.
  };

  explicit WorkerThreads(Needs needs);
  // Waits for the present round.
  ~WorkerThreads();
  WorkerThreads(const WorkerThreads&) = delete;
  WorkerThreads& operator=(const WorkerThreads&) = delete;

  // The round before has to be done. This one may be done on return, without a call of the waker.
  void begin(std::span<const Job> jobs);
  // Wakes one more thread, because the round takes long. Those that were called may have stalled.
  void hurry();
  // After true, the owner sees all that the jobs have written.
  [[nodiscard]] bool is_done() const { return left_ == 0; }

 private:
  static constexpr int kNoJob = -1;

  struct Thread {
    sem_t bell{};
    std::atomic<bool> is_called = false;  // It is going to look for jobs.
    ThreadRunner runner;
  };

  // Only the thread that takes the job out of a slot uses its other field.
  struct Slot {
    std::atomic<int> home = kNoJob;
    std::size_t key = 0;
  };

  void run(std::size_t thread);
  // Wakes up to two of the wanted threads, each of which does the same.
  void call_some();
  void take_jobs(std::size_t thread, bool of_others);
  // Returns the time that the job has taken.
  Duration do_job(std::size_t thread, std::size_t job, std::size_t key);

  const Needs needs_;
  std::vector<Thread> threads_;
  std::vector<Slot> slots_;
  std::vector<Duration> times_;  // By key.
  std::atomic<std::size_t> slots_used_ = 0;
  std::atomic<std::size_t> left_ = 0;
  std::atomic<int> wanted_ = 0;        // So many more threads are to be woken.
  std::atomic<std::size_t> next_ = 0;  // The threads are woken in turn.
  std::atomic<bool> is_stopping_ = false;
};

}  // namespace godwit::node
