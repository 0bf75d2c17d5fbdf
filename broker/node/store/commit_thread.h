// The commit thread runs a node's commit cycle (P-15). All work that is posted while one cycle is
// being written forms the next cycle, with one write and at most one sync.
//
//   shard server ── post ──► pending work ──► CommitCycle::run ──► finished ──► shard server
//
// Owner: NodeShards. Thread: any for `post`; the owner's for `start` and `stop`.
#pragma once

#include <condition_variable>
#include <mutex>
#include <vector>

#include "base/telemetry/metrics.h"
#include "base/threads/runner.h"
#include "base/time.h"
#include "broker/node/store/storage_probe.h"
#include "broker/shard_server/server/shard_server.h"
#include "cluster/replica/disk/commit_cycle.h"

namespace godwit::node {

// Passes finished work back to the shard server.
class CommitReceiver {
 public:
  virtual ~CommitReceiver() = default;
  // Receives the results of one cycle, in posting order. Thread: the commit thread. The call must
  // not block, because nothing is written meanwhile.
  virtual void finished(std::vector<shard_server::Finished> finished) = 0;
};

// Stores the mark, which is the position up to which the rows are synced, in a place outside the
// rows. See "The mark" in docs/internals/storage.md. Thread: the commit thread.
class EndKeeper {
 public:
  virtual ~EndKeeper() = default;
  // Stores the mark. Call this after a synced write and before any other write.
  virtual void keep_synced_end() = 0;
  // Syncs all writes, then stores and syncs the mark. This may be called at any time.
  virtual void sync_and_keep_end() = 0;
};

class CommitThread {
 public:
  // The referenced objects outlive the CommitThread.
  struct Needs {
    replica::CommitCycle& cycle;
    EndKeeper& end_keeper;
    CommitReceiver& receiver;
    const Clock& clock;
  };

  explicit CommitThread(const Needs& needs) : needs_(needs) {}
  // Stops the thread if it was started.
  ~CommitThread() { stop(); }
  CommitThread(const CommitThread&) = delete;
  CommitThread& operator=(const CommitThread&) = delete;

  void start();
  // Returns when all posted work is written and reported. `post` must not be called any more.
  void stop();

  // Queues work cheaply, and wakes the thread only if it sleeps. The callers bound the queue: a
  // shard has only a few entries and one state in flight.
  void post(std::vector<replica::CommitWork> work);

  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }

 private:
  // The stored mark lags behind a synced write by at most this time.
  static constexpr Duration kKeepInterval = replica::kMarkInterval;

  void run();
  // Waits for work and moves all of it into `works_`. Returns false if no more work will come.
  bool take();
  // Sleeps until work is posted or the mark is due. Stores the mark instead if it is due already.
  void sleep(std::unique_lock<std::mutex>& lock);
  void turn();
  void keep_end();

  const Needs needs_;
  MetricSheet metrics_;
  CommitProbe probe_{metrics_};

  // Only the commit thread uses these members.
  std::vector<replica::CommitWork> works_;  // The running cycle's work; memory is reused.
  bool end_is_newer_ = false;               // The synced end is past the stored mark.
  Instant next_keep_;

  std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<replica::CommitWork> gathered_;  // Guarded by mutex_.
  bool sleeping_ = false;                      // Guarded by mutex_.
  bool stopping_ = false;                      // Guarded by mutex_.

  bool started_ = false;
  ThreadRunner thread_;
};

}  // namespace godwit::node
