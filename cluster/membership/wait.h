// A Wait says why a cluster is not founded, a node is not admitted or removed, or a replica is
// not renewed or moved.
//
// The types are values, and the functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/membership/report.h"

namespace godwit::membership {

enum class Obstacle : std::uint8_t {
  kSilent,             // The node does not answer.
  kRefuses,            // The node answers, and one side refuses the streams.
  kOutdated,           // The node runs a version that does not know the change.
  kEmpty,              // The node is an applicant as well, so no majority is left.
  kIncomplete,         // The node lacks a replica that a majority needs.
  kStillRuns,          // An applicant has the name of a node that another node still reaches.
  kReplacedDisk,       // The node has the disk of a node that was replaced or removed.
  kOtherCluster,       // The node has the disk of another foundation.
  kRemains,            // The node is an applicant whose directory was used before.
  kBehind,             // The node has a replica that a majority needs, and still catches up.
  kFull,               // The node is an applicant, and the cluster has kEverywhereNodesMax nodes.
  kLacksSpace,         // The node would get replicas or votes, and its disk is nearly full.
  kUnreached,          // An applicant does not exchange reports with the node.
  kHasData,            // The node ran alone, and another node has data too.
  kOnlyVote,           // The node has lost the only voting replica of a group.
  kEdgesFull,          // The node is an edge applicant, and the cluster has kEdgesMax edge nodes.
  kLowLevel,           // The node is an edge applicant, and the feature level is too low.
  kStorageAddress,     // An edge node runs at the address of a seed or of a storage node.
  kRingFull,           // The node is an applicant, and the spread cluster has kNodesMax nodes.
  kFoundingForbidden,  // All seeds are empty, and the node may not found a cluster.
  kOlderCluster,       // The node belongs to an older cluster, so this one serves nobody.
};
inline constexpr std::size_t kObstacles = 21;

struct Wait {
  Obstacle obstacle = Obstacle::kSilent;
  Address address;  // The node that is in the way.
  friend bool operator==(const Wait&, const Wait&) = default;
};

// Returns why a peer has no report, or nothing if it has one.
[[nodiscard]] std::optional<Obstacle> obstacle_of(Contact contact);

// Returns the name that metrics and logs use.
[[nodiscard]] std::string_view name_of(Obstacle obstacle);

// Returns sentences that tell an operator what is wrong with the node at `address`, and what to do.
[[nodiscard]] std::string describe(Obstacle obstacle, std::string_view address);

}  // namespace godwit::membership
