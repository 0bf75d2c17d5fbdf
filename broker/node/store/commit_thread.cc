#include "broker/node/store/commit_thread.h"

#include <iterator>
#include <utility>

namespace godwit::node {

void CommitThread::start() {
  started_ = true;
  thread_.start("commit", [this] { run(); });
}

void CommitThread::stop() {
  if (!std::exchange(started_, false)) {
    return;
  }
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

void CommitThread::post(std::vector<replica::CommitWork> work) {
  bool wake = false;
  {
    const std::lock_guard lock(mutex_);
    if (gathered_.empty()) {
      gathered_.swap(work);
    } else {
      gathered_.insert(gathered_.end(), std::make_move_iterator(work.begin()),
                       std::make_move_iterator(work.end()));
    }
    wake = std::exchange(sleeping_, false);
  }
  if (wake) {
    wake_.notify_one();
  }
}

void CommitThread::run() {
  while (take()) {
    turn();
  }
  needs_.end_keeper.sync_and_keep_end();
}

bool CommitThread::take() {
  std::unique_lock lock(mutex_);
  while (gathered_.empty() && !stopping_) {
    sleep(lock);
  }
  works_.swap(gathered_);
  return !works_.empty();
}

void CommitThread::sleep(std::unique_lock<std::mutex>& lock) {
  const Duration left = next_keep_ - needs_.clock.now();
  if (end_is_newer_ && left <= Duration::zero()) {
    lock.unlock();
    keep_end();
    lock.lock();
    return;
  }
  sleeping_ = true;
  if (end_is_newer_) {
    wake_.wait_for(lock, left);
  } else {
    wake_.wait(lock);
  }
  sleeping_ = false;
}

void CommitThread::turn() {
  const bool synced = replica::wants_sync(works_);
  if (end_is_newer_ && !synced) {
    keep_end();  // After an unsynced write, the end of the synced writes is no longer known.
  }
  const Instant begun = needs_.clock.now();
  const replica::CycleReport report = needs_.cycle.run(works_);
  const Instant ended = needs_.clock.now();

  std::vector<shard_server::Finished> finished;
  finished.reserve(works_.size());
  for (const replica::CommitWork& work : works_) {
    finished.push_back(shard_server::finished(work));
  }
  needs_.receiver.finished(std::move(finished));

  // The acknowledgements are on their way, so the remaining steps do not delay them.
  works_.clear();
  probe_.cycle_done(report, ended - begun);
  end_is_newer_ = synced;
  if (synced && ended >= next_keep_) {
    keep_end();
  }
}

void CommitThread::keep_end() {
  needs_.end_keeper.keep_synced_end();
  end_is_newer_ = false;
  next_keep_ = needs_.clock.now() + kKeepInterval;
}

}  // namespace godwit::node
