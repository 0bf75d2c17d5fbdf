// Counts the changes of this node's membership, and shows what the cluster waits for.
//
// Thread: the shard server's.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>

#include "base/telemetry/metrics.h"
#include "cluster/membership/membership.h"

namespace godwit::shard_server {

class MemberProbe {
 public:
  explicit MemberProbe(MetricSheet& sheet);

  void runs_as_edge() { is_edge_->set(1); }
  void has(const membership::Record& record);
  void has(std::span<const membership::Condition> replicas);
  void replicas_made(std::size_t count) { made_->add(static_cast<std::int64_t>(count)); }
  void replicas_dropped(std::size_t count) { dropped_->add(static_cast<std::int64_t>(count)); }
  void tolerates(std::size_t failures) { tolerated_->set(static_cast<std::int64_t>(failures)); }
  void voters_changed() { votes_moved_->increment(); }
  // Counts a wait once, when it begins.
  void waits(const std::optional<membership::Wait>& wait);

 private:
  Metric* node_;
  Metric* version_;
  Metric* level_;
  Metric* edges_;
  Metric* is_edge_;
  Metric* copies_;
  Metric* tolerated_;
  Metric* to_move_;
  Metric* made_;
  Metric* dropped_;
  Metric* votes_moved_;
  std::array<Metric*, membership::kConditions> replicas_{};
  std::array<Metric*, membership::kObstacles> waiting_{};
  std::array<Metric*, membership::kObstacles> waits_{};
  std::optional<membership::Wait> wait_;
};

}  // namespace godwit::shard_server
