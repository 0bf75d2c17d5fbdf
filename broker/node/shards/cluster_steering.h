// ClusterSteering carries out what an operator asks of this node's cluster: it passes removals on
// to the meta leader, and lets the fronts move clients during a rebalance, and before an edge node
// stops.
//
// Owner: the node. Thread: the service thread.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/admin/control.h"
#include "broker/net/accept/distributor.h"
#include "broker/node/shards/client_drain.h"
#include "broker/node/shards/cluster_view.h"
#include "broker/shard_server/members/rebalancer.h"
#include "cluster/membership/removal.h"

namespace godwit::node {

class ClusterSteering final : public admin::Steering {
 public:
  // These objects outlive the steering.
  struct Needs {
    ClusterView& view;
    std::vector<net::IoReceiver> fronts;
    const Clock& clock;
    Random& random;
    MetricSheet& metrics;
    Log log;
  };
  ClusterSteering(config::ClusterConfig config, Needs needs);

  [[nodiscard]] Result<std::string> remove(std::string_view name, bool to_one) override;
  [[nodiscard]] Result<void> rebalance(std::optional<std::uint32_t> rate) override;
  [[nodiscard]] bool raise_level() override;

  // Call it ten times a second. `is_ready` says whether this node takes clients.
  void look(bool is_ready);
  // Sends all clients away within `time_max`, and then calls `done`. No rebalance follows.
  void drain(Duration time_max, std::function<void()> done);
  [[nodiscard]] bool is_rebalancing() const {
    return rebalancer_.current() != 0 || edges_rebalance_;
  }
  // Returns whether this node has more than its share, and should get no new clients.
  [[nodiscard]] bool moves_clients() const { return told_.moves_clients; }

 private:
  [[nodiscard]] Error refuse(const membership::RemovalRefusal& refusal);
  // Tells the fronts and the log that a rebalance has begun or ended.
  void note_rebalance(const ClusterView::Snapshot& known);
  void move(shard_server::Rebalancer::Move move);
  // Connects the storage nodes, which only give orders and watch, to a rebalance of the edge nodes.
  void follow_edges(const ClusterView::Snapshot& known);
  void continue_drain(bool is_ready);

  const config::ClusterConfig config_;
  const Needs needs_;
  std::array<Metric*, membership::RemovalRefusal::kReasons> refusals_{};
  Metric& rebalancing_;
  std::map<NodeId, Instant> removing_;  // This node asks for each removal until that time.
  shard_server::Rebalancer rebalancer_;
  std::uint64_t noted_ = 0;  // The rebalance that the fronts know of.
  records::Rebalancing told_;
  bool awaits_start_;                          // A rebalance begins when this node becomes ready.
  bool edges_rebalance_ = false;               // Only a storage node sets this.
  std::vector<std::uint64_t> storage_orders_;  // An edge node has heard these at its last look.
  std::optional<ClientDrain> drain_;
  std::function<void()> drained_;  // It is empty after its call.
};

}  // namespace godwit::node
