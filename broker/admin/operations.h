// What the administrator's side may ask of the running broker. The application implements it.
//
// Thread: all calls come from the service thread and return at once.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "broker/admin/readiness.h"

namespace godwit::admin {

struct Version {
  std::string version;   // "0.1.0"
  std::string revision;  // Of the source; "unknown" outside a repository.
  std::string build;     // "release", "debug".
};

// A node of the cluster, as this one knows it.
struct ClusterNode {
  std::uint64_t node = 0;  // Its place among the members, from 1.
  std::string address;
  // "up"; "waits for its disk"; "lacks space": there; "leaving": it will stop; "unreachable":
  // others reach it, this one does not; "down".
  std::string state;
  // The rest is empty or 0 for a node that is down.
  std::vector<std::uint64_t> reaches;  // Other nodes.
  std::uint64_t clients = 0;
  std::uint64_t shards_led = 0;
};

class Operations {
 public:
  virtual ~Operations() = default;
  // Ready once all listeners take connections and clients can have sessions, until a stop begins.
  [[nodiscard]] virtual Readiness readiness() const = 0;
  [[nodiscard]] virtual Version version() const = 0;
  // Of a node alone: none.
  [[nodiscard]] virtual std::vector<ClusterNode> cluster() const = 0;
  // All sheets of the process; they live as long as this port.
  [[nodiscard]] virtual const std::vector<const MetricSheet*>& sheets() const = 0;
};

}  // namespace godwit::admin
