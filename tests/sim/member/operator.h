// The Operator keeps the disks that are not mounted, and does what the messages of the nodes ask
// for: it starts each node with the disk that the cluster names, or with an empty one.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "tests/testkit/server_cluster.h"

namespace godwit::member_sim {

// The node at `place` must not run when a function changes its disk.
class Operator {
 public:
  explicit Operator(shard_server::ServerCluster& cluster) : cluster_(cluster) {}

  void mount_empty(std::size_t place) { shelves_.at(place).push_back(cluster_.swap_disk(place)); }
  void destroy(std::size_t place) { static_cast<void>(cluster_.swap_disk(place)); }
  // Mounts one of the place's former disks, if it has any.
  void mount_former(std::size_t place, std::size_t which);

  // Returns whether the place has a disk with which the cluster can become whole. `state` is null
  // if no cluster has two members; a lone founder's disk is of no use then.
  [[nodiscard]] bool has_right_disk(std::size_t place, const membership::State* state) const;
  void mount_right_disk(std::size_t place, const membership::State* state);

 private:
  // Returns the number of shelved disks of the place if the member's disk is not among them.
  [[nodiscard]] std::size_t shelved(std::size_t place, const membership::State& state) const;

  shard_server::ServerCluster& cluster_;
  std::array<std::vector<shard_server::Disk>, shard_server::kNodes> shelves_;
};

}  // namespace godwit::member_sim
