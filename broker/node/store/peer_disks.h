// The file `companions` in the directory of a cluster's node lists the disk id of each other node.
// It shows, without opening the store, that other nodes rely on this directory. A version from
// before the meta group identifies the other nodes by it, and its store gets the first state of the
// meta group from it.
//
// The file has, for each node in the order of their ids: node u64, disk 16 bytes. Its checksum also
// covers the file's name.
//
// Thread: one at a time.
#pragma once

#include <map>
#include <string>

#include "base/ids.h"
#include "base/result.h"
#include "cluster/membership/state.h"

namespace godwit::node {

using PeerDisks = std::map<NodeId, membership::DiskId>;

// Returns none if there is no such file. The error text is meant for the operator.
[[nodiscard]] Result<PeerDisks> read_peer_disks(const std::string& directory);

// Returns whether the node of this directory is a member of a cluster, or was at its last start.
[[nodiscard]] bool has_peer_disks(const std::string& directory);

// Call it when no other node relies on the directory any more.
[[nodiscard]] Result<void> remove_peer_disks(const std::string& directory);

// Does not touch a file that has these disks already.
[[nodiscard]] Result<void> keep_peer_disks(const std::string& directory,
                                           const PeerDisks& peer_disks);

}  // namespace godwit::node
