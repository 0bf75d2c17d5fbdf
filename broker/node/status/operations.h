// NodeOperations answers the queries of the admin pages, and holds the state that only those pages
// need.
//
// The node owns it. The owner's thread calls `set_phase`; the service thread calls the rest.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "broker/admin/operations.h"

namespace godwit::node {

class NodeOperations final : public admin::Operations {
 public:
  enum class Phase : std::uint8_t { kStarting, kReady, kStopping };

  // These facts decide whether a running node is ready.
  struct Health {
    admin::Readiness shards = admin::Readiness::kReady;
    bool is_old_copy = false;
    bool lacks_space = false;
    bool others_have_space = false;
    bool moves_clients = false;
    bool awaits_access = false;  // The stored users, rules and bans are not in force yet.
    bool awaits_connectors = false;
  };
  using HealthNow = std::function<Health()>;
  using Cluster = std::function<admin::ClusterFacts()>;
  using AddMetrics = std::function<void(MetricSheet&)>;
  // The sheets must outlive this object.
  NodeOperations(std::vector<const MetricSheet*> sheets, HealthNow health, Cluster cluster,
                 AddMetrics add)
      : sheets_(std::move(sheets)),
        health_(std::move(health)),
        cluster_(std::move(cluster)),
        add_(std::move(add)) {}

  void set_phase(Phase phase) { phase_.store(phase, std::memory_order_release); }

  [[nodiscard]] admin::Readiness readiness() const override;
  [[nodiscard]] admin::Version version() const override;
  [[nodiscard]] admin::CpuGrant cpu_grant() const override;
  [[nodiscard]] admin::ClusterFacts cluster() const override { return cluster_(); }
  [[nodiscard]] const std::vector<const MetricSheet*>& sheets() const override { return sheets_; }
  void add_changing_metrics(MetricSheet& sheet) const override { add_(sheet); }

 private:
  const std::vector<const MetricSheet*> sheets_;
  const HealthNow health_;
  const Cluster cluster_;
  const AddMetrics add_;
  std::atomic<Phase> phase_{Phase::kStarting};
};

}  // namespace godwit::node
