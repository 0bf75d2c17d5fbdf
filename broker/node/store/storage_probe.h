// These probes turn events of the disk into metrics, which docs/operations/metrics.md describes.
//
// Each probe is written by one thread: CommitProbe by the commit thread, StoreProbe by the service
// thread.
#pragma once

#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "cluster/replica/disk/commit_cycle.h"
#include "storage/rocksdb/engine/stats.h"
#include "storage/rocksdb/files/space.h"

namespace godwit::node {

class CommitProbe {
 public:
  explicit CommitProbe(MetricSheet& sheet);

  void cycle_done(const replica::CycleReport& report, Duration took) {
    (report.synced ? synced_cycles_ : unsynced_cycles_)->increment();
    entries_->add(static_cast<std::int64_t>(report.entries));
    bytes_->add(static_cast<std::int64_t>(report.bytes));
    if (report.synced) {
      synced_nanoseconds_->add(took.count());
    }
  }

 private:
  Metric* synced_cycles_;
  Metric* unsynced_cycles_;
  Metric* entries_;
  Metric* bytes_;
  Metric* synced_nanoseconds_;
};

class StoreProbe {
 public:
  explicit StoreProbe(MetricSheet& sheet);

  void measured(const storage::rocks::FreeSpace& space, bool low);
  void measured(const storage::rocks::Stats& stats);

 private:
  Metric* free_bytes_;
  Metric* reserve_bytes_;
  Metric* low_;
  Metric* table_bytes_;
  Metric* log_bytes_;
  Metric* memtable_bytes_;
  Metric* cache_bytes_;
  Metric* compaction_bytes_;
  Metric* slowdowns_;
  Metric* stops_;
  Metric* read_bytes_;
};

}  // namespace godwit::node
