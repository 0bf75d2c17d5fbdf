#include "broker/node/shards/workers/worker_threads.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/check.h"

namespace godwit::node {

WorkerThreads::WorkerThreads(Needs needs)
    : needs_(std::move(needs)),
      threads_(needs_.threads),
      slots_(needs_.keys),
      times_(needs_.keys, kWorthAThread) {
  for (std::size_t thread = 0; thread < threads_.size(); ++thread) {
    CHECK(sem_init(&threads_[thread].bell, 0, 0) == 0);
    threads_[thread].runner.start(needs_.name + "-" + std::to_string(thread),
                                  [this, thread] { run(thread); });
  }
}

WorkerThreads::~WorkerThreads() {
  is_stopping_ = true;
  for (Thread& thread : threads_) {
    sem_post(&thread.bell);
  }
  for (Thread& thread : threads_) {
    thread.runner.join();
  }
  for (Thread& thread : threads_) {
    sem_destroy(&thread.bell);
  }
}

void WorkerThreads::begin(std::span<const Job> jobs) {
  CHECK(is_done() && jobs.size() <= slots_.size());
  Duration expected{};
  for (const Job& job : jobs) {
    expected += std::max(times_.at(job.key), job.may_be_long ? kWorthAThread : Duration());
  }
  std::size_t first = 0;
  for (Duration spent{}; first < jobs.size() && expected < kWorthAThread; ++first) {
    spent += do_job(0, first, jobs[first].key);
    if (spent >= kWorthAThread) {
      expected = spent * static_cast<int>(jobs.size()) / static_cast<int>(first + 1);
    }
  }
  const std::size_t left = jobs.size() - first;
  if (left == 0) {
    return;
  }
  left_ = left;
  for (std::size_t job = first; job < jobs.size(); ++job) {
    slots_[job].key = jobs[job].key;
    slots_[job].home.store(jobs[job].home, std::memory_order_release);
  }
  slots_used_ = jobs.size();
  wanted_ = static_cast<int>(
      std::min({static_cast<std::size_t>(expected / kWorthAThread), left, threads_.size()}));
  call_some();
}

void WorkerThreads::hurry() {
  wanted_ = 1;
  call_some();
}

// A thread that is still called from an earlier round may have stalled, so it does not count.
void WorkerThreads::call_some() {
  for (int calls = 0; calls < 2 && wanted_-- > 0; ++calls) {
    const std::size_t first = next_++;
    for (std::size_t tried = 0; tried < threads_.size(); ++tried) {
      Thread& thread = threads_[(first + tried) % threads_.size()];
      if (!thread.is_called.exchange(true)) {
        sem_post(&thread.bell);
        break;
      }
    }
  }
}

void WorkerThreads::run(std::size_t thread) {
  for (bool is_last = false; !is_last;) {
    while (sem_wait(&threads_[thread].bell) != 0) {
      CHECK(errno == EINTR);
    }
    is_last = is_stopping_;
    if (!is_done()) {
      call_some();
    }
    threads_[thread].is_called = false;
    take_jobs(thread, false);
    take_jobs(thread, true);
  }
}

void WorkerThreads::take_jobs(std::size_t thread, bool of_others) {
  const std::size_t used = slots_used_;
  for (std::size_t job = 0; job < used; ++job) {
    Slot& slot = slots_[job];
    const int home = slot.home;
    const bool is_wanted = of_others ? home != kNoJob : std::cmp_equal(home, thread);
    if (!is_wanted || slot.home.exchange(kNoJob) == kNoJob) {
      continue;
    }
    do_job(thread, job, slot.key);
    if (--left_ == 0) {
      needs_.owner.wake();
    }
  }
}

Duration WorkerThreads::do_job(std::size_t thread, std::size_t job, std::size_t key) {
  const Instant begun = needs_.clock.now();
  const bool is_finished = needs_.work(thread, job);
  const Duration spent = needs_.clock.now() - begun;
  times_[key] = is_finished ? spent : std::max(spent, kWorthAThread);
  return spent;
}

}  // namespace godwit::node
