// The admin handlers query the running broker through this port. The application implements it.
//
// Thread: all calls come from the service thread and return at once.
#pragma once

#include <cstdint>
#include <optional>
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

// Counts the replicas of one node: at most one for each shard, and one for the meta group.
struct ClusterReplicas {
  std::uint64_t voting = 0;
  std::uint64_t following = 0;  // These are whole, and have no vote.
  std::uint64_t copying = 0;
  std::uint64_t missing = 0;
  std::vector<std::uint64_t> receiving;  // The shards whose snapshots are arriving now.
  std::uint64_t copied_bytes = 0;        // Bytes of snapshots since the process started.
};

// Describes a node of the cluster as the local node knows it.
struct MemberFacts {
  std::uint64_t node = 0;  // Position among the nodes, from 1; cluster.members comes first.
  std::string address;
  std::optional<std::uint64_t> id;  // A node that replaces another one has a new id.
  std::optional<std::string> disk;  // Hexadecimal digits.
  // The state is "up", "waits for its disk", "lacks space" (on that node's disk), "leaving" (the
  // node is about to stop), "unreachable" (other nodes reach it, the local node does not),
  // "waits for admission" (it has begun with an empty directory), "being removed" or "down".
  std::string state;
  // The remaining fields are empty or 0 for a node that is down.
  std::vector<std::uint64_t> reaches;  // Positions of the nodes that this node reaches.
  std::uint64_t clients = 0;
  std::uint64_t shards_led = 0;
  std::optional<std::string> zone;
  bool moves_clients = false;               // The node takes part in a rebalance, and has too many.
  std::optional<ClusterReplicas> replicas;  // Also empty for a node of an earlier version.
  // These follow the placement, so they also describe a node that is down.
  std::uint64_t replicas_held = 0;     // The meta group does not count.
  std::uint64_t replicas_to_move = 0;  // So many have yet to leave the node.
  std::string shards = {};             // Each shard has a letter of kShardLetters.
};

inline constexpr const char* kShardLetters =
    "L leads, v votes, f follows, c is being copied, ! is missing, ? is silent, . has no replica";

// Says why a node is not admitted or a replica is not renewed.
struct ClusterWait {
  std::string reason;
  std::string address;  // The node that is in the way.
  std::string detail;   // Sentences that say what to do.
};

// Describes the shards that have no leader, as the local node sees them.
struct ClusterOutage {
  std::uint64_t shards = 0;
  // These nodes are down or have lost their data, and vote in shards that have no majority.
  std::vector<std::string> absent;
  std::uint64_t needed = 0;  // Any so many of them give each shard a majority.
  // See LostShards.
  std::vector<std::uint16_t> lost = {};
  std::vector<std::uint16_t> excluded = {};
};

// Both lists are sorted.
struct LostShards {
  std::vector<std::uint16_t> lost;      // Two other storage nodes confirm that these are down.
  std::vector<std::uint16_t> excluded;  // Publishes leave these of them out.
};

struct ClusterFacts {
  std::vector<MemberFacts> nodes;  // The storage nodes; empty for a standalone node.
  std::uint64_t version = 0;       // Rises with each change of the members or their replicas.
  std::uint32_t level = 0;         // The feature level; 0 if the node is no member of a cluster.
  bool rebalancing = false;
  std::optional<ClusterWait> waits_for;
  std::optional<ClusterOutage> outage = {};
  // `godwit cluster raise-level` would reach this level now, also on a standalone node.
  std::optional<std::uint32_t> available_level = {};
  std::optional<std::uint32_t> next_level =
      {};                        // It is the lowest level that this rise would bring.
  std::string role = "storage";  // That of the local node: "storage" or "edge".
  // Their positions follow those of `nodes`, and they have no disk and no replicas.
  std::vector<MemberFacts> edge_nodes = {};
  std::uint64_t copies = 1;  // Each shard should have so many. An applicant has 0 here.
  bool is_spread = false;    // The number of copies no longer follows the number of nodes.
  // Any so many storage nodes may fail now. It is empty if the node is no member of a cluster.
  std::optional<std::uint64_t> failures_tolerated = {};
  std::uint64_t replicas_to_move = 0;
  // Empty nodes have founded the cluster at this Unix time, in seconds. It is 0 after a restore, on
  // a node alone, and if they did not know level 4.
  std::uint64_t founded_at = 0;
};

inline constexpr std::uint32_t kThreeCopies = 3;
inline constexpr std::uint32_t kFiveCopies = 5;
inline constexpr const char* kOnlyThreeOrFiveCopies =
    "The number of copies can only be set to 3 or 5, and there is no way back to a copy on every "
    "node.";

[[nodiscard]] constexpr bool is_choice_of_copies(std::uint64_t copies) {
  return copies == kThreeCopies || copies == kFiveCopies;
}
[[nodiscard]] inline std::string copies_in_words(std::uint64_t copies) {
  return copies == kFiveCopies ? "five copies" : "three copies";
}

struct CopiesSet {
  std::uint32_t copies = 0;
  bool changed = false;  // The cluster was not spread before, or had another number.
  std::uint64_t replicas_to_move = 0;
  std::string message;
};

inline constexpr const char* kNothingToRaise =
    "There is nothing to raise: storage.enabled is false.";

// Says how far the rise to a feature level has come.
struct LevelRise {
  std::uint32_t level = 0;  // The level before the call; 0 without a disk or a membership.
  bool has_begun = false;   // The rise can no longer be called off.
  bool is_done = false;
  std::string hindrance = {};  // Sentences about the member that is in the way.
};

struct LevelRaised {
  std::uint32_t level = 0;  // It is 0 on a node without a disk.
  bool raised = false;      // The level was lower before this request.
  std::string message;
};

struct CpuGrant {
  std::uint64_t millicores = 0;  // The quota, or else the cores on which the process may run.
  std::uint64_t throttled_microseconds = 0;
};

class Operations {
 public:
  virtual ~Operations() = default;
  // The node becomes ready when all listeners accept connections and clients can get sessions. It
  // is no longer ready once a shutdown begins.
  [[nodiscard]] virtual Readiness readiness() const = 0;
  [[nodiscard]] virtual Version version() const = 0;
  [[nodiscard]] virtual ClusterFacts cluster() const = 0;
  [[nodiscard]] virtual CpuGrant cpu_grant() const = 0;
  // Returns all metric sheets of the process. They live as long as this port.
  [[nodiscard]] virtual const std::vector<const MetricSheet*>& sheets() const = 0;
  // Adds the metrics whose labels come and go.
  virtual void add_changing_metrics(MetricSheet& /*sheet*/) const {}
};

}  // namespace godwit::admin
