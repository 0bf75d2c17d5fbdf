// Tells operators when this node loses the leadership of shards unintentionally, and when it is so
// busy that it sends delay notes to the other nodes.
//
// Owner: NodeShards. Thread: the service thread, which runs even while the shard server is busy.
#pragma once

#include <cstdint>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/shard_server/common/probe.h"

namespace godwit::node {

class LeaderWatch {
 public:
  // `shards` outlives this object.
  LeaderWatch(const shard_server::Probe& shards, Log log);

  // Counts a delay note. If `is_late`, the shard server's thread is late. Otherwise a stream to
  // another node has a long backlog.
  void announced_delay(bool is_late);
  // Logs what has happened since the last call. It is called once a second.
  void report();

  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }

 private:
  const shard_server::Probe* shards_;
  const Log log_;
  MetricSheet metrics_;
  Metric* late_turns_;
  Metric* backlogs_;
  // These are the counts at the last report.
  std::int64_t without_quorum_ = 0;
  std::int64_t replaced_ = 0;
  std::int64_t late_ = 0;
};

}  // namespace godwit::node
