// The admin handlers query the running broker through this port. The application implements it.
//
// Thread: all calls come from the service thread and return at once.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/telemetry/metrics.h"
#include "broker/admin/readiness.h"

namespace godwit::admin {

struct Version {
  std::string version;   // "0.1.0"
  std::string revision;  // Source revision; "unknown" outside a repository.
  std::string build;     // "release", "debug".
};

// Describes a node of the cluster as the local node knows it.
struct ClusterNode {
  std::uint64_t node = 0;  // Position among the members, from 1.
  std::string address;
  // The state is "up", "waits for its disk", "lacks space" (on that node's disk), "leaving" (the
  // node is about to stop), "unreachable" (other nodes reach it, the local node does not) or
  // "down".
  std::string state;
  // The remaining fields are empty or 0 for a node that is down.
  std::vector<std::uint64_t> reaches;  // The other nodes that this node reaches.
  std::uint64_t clients = 0;
  std::uint64_t shards_led = 0;
};

class Operations {
 public:
  virtual ~Operations() = default;
  // The node becomes ready when all listeners accept connections and clients can get sessions. It
  // is no longer ready once a shutdown begins.
  [[nodiscard]] virtual Readiness readiness() const = 0;
  [[nodiscard]] virtual Version version() const = 0;
  // Returns the nodes of the cluster. The list is empty for a standalone node.
  [[nodiscard]] virtual std::vector<ClusterNode> cluster() const = 0;
  // Returns all metric sheets of the process. They live as long as this port.
  [[nodiscard]] virtual const std::vector<const MetricSheet*>& sheets() const = 0;
};

}  // namespace godwit::admin
