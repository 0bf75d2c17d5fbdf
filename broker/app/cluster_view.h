// What the service thread and the cluster know of each other, exchanged once a second where the
// host is: all nodes, for the administrator, and how this one is.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/admin/operations.h"
#include "broker/app/cluster_plan.h"
#include "broker/host/host.h"

namespace godwit::app {

// Returns what /cluster says. `addresses` are those of the members in their order.
[[nodiscard]] std::vector<admin::ClusterNode> describe_nodes(
    const host::Gossip& gossip, const std::vector<std::string>& addresses, Instant now);

class ClusterView {
 public:
  explicit ClusterView(const ClusterPlan& plan)
      : addresses_(plan.members), others_have_space_(!plan.is_alone()) {}

  // Thread: the host's.
  void exchange(host::Host& host, Instant now);

  // Thread: any.
  [[nodiscard]] std::vector<admin::ClusterNode> nodes() const;
  // Connected to this node; the others hear of it.
  void has_clients(std::uint64_t count) { clients_ = count; }
  // The same of its disk, on which little is free.
  void lacks_space(bool lacks) { lacks_space_ = lacks; }
  // No majority could keep what is published (Gossip).
  [[nodiscard]] bool is_full() const { return is_full_; }
  // The other nodes would take what this one refuses for lack of space (Gossip).
  [[nodiscard]] bool others_have_space() const { return others_have_space_; }

 private:
  const std::vector<std::string> addresses_;
  std::atomic<std::uint64_t> clients_ = 0;
  std::atomic<bool> lacks_space_ = false;
  std::atomic<bool> is_full_ = false;
  std::atomic<bool> others_have_space_;
  Instant next_ = Instant::min();  // The host's thread.

  mutable std::mutex mutex_;
  std::vector<admin::ClusterNode> nodes_;
};

}  // namespace godwit::app
