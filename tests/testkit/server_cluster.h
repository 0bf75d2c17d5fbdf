// Three or more nodes in one thread: the real shard servers,
// and between them a network that loses, delays and damages as the test wants.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/testkit/node_kit.h"
#include "tests/testkit/server_network.h"

namespace godwit::shard_server {

class ServerCluster {
 public:
  static constexpr Duration kRound = std::chrono::milliseconds(20);

  // Receives the answers of shard servers to their fronts, except those about routes.
  using Hear = std::function<void(const records::Answer& answer)>;
  // The nodes begin with disks of this serial (Disk::serial). Three of them start. With more
  // `places`, the functions that speak of all nodes mean the storage nodes that run.
  ServerCluster(std::uint64_t seed, const ServerLimits& limits, Hear hear, std::uint8_t serial = 1,
                std::size_t places = kNodes);

  // Every node takes what has arrived, has its turn, and writes; then time passes.
  void round();
  void rounds(int count);
  // Runs rounds until the condition holds; returns false after a simulated minute.
  bool until(const std::function<bool()>& holds);

  // Cuts the node's power. Only the oldest `kept` of its unsynced writes survive.
  void crash(std::size_t node, std::size_t kept);
  // Asks the node to stop. It ends when it is idle or at its deadline, as does one that has
  // retired.
  void stop(std::size_t node);
  // The node does not run afterwards if it has refused its disk. It also ends when it is replaced.
  void start(std::size_t node);
  // Makes a place from kNodes on that of an edge node, and starts it. It needs kNewestLevel.
  void start_edge(std::size_t node);
  // Returns false if the cluster does not reach membership::kNewestLevel.
  bool raise_level();
  // Gives a node that does not run an empty disk, and returns its former one.
  Disk swap_disk(std::size_t node);
  // Cuts the link between two nodes, until `mend`.
  void cut(std::size_t one, std::size_t other) { network_.cut(one, other); }
  void mend() { network_.mend(); }
  // Cuts the node off from all others, or connects it again.
  void cut_off(std::size_t node, bool is_cut_off) { network_.cut_off(node, is_cut_off); }
  // Makes the node's disk hang: writes neither complete nor fail.
  void hang_disk(std::size_t node, bool hangs) { hangs_[node] = hangs; }
  void set_faults(const NetworkFaults& faults) { network_.set_faults(faults); }
  [[nodiscard]] ServerNetwork& network() { return network_; }

  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] bool runs(std::size_t node) const { return kits_[node] != nullptr; }
  [[nodiscard]] ShardServer& server(std::size_t node) { return kits_[node]->server(); }
  [[nodiscard]] NodeKit& kit(std::size_t node) { return *kits_[node]; }
  // Returns whether the node's first front knows a route with this filter.
  [[nodiscard]] bool knows_route(std::size_t node, ShardId shard, const std::string& filter) const {
    return routes_[node].contains({shard, filter});
  }
  // Returns whether all nodes are ready, and every group has the configuration that it should.
  [[nodiscard]] bool is_whole();
  [[nodiscard]] Disk& disk(std::size_t node) { return disks_[node]; }
  [[nodiscard]] std::optional<std::size_t> leader(ShardId shard) const;
  // Returns whether all nodes run, each shard has a leader, and all have applied the same entries.
  [[nodiscard]] bool agree() const;
  // Writes all state, then checks that all stores hold the same rows and no others, and that the
  // fronts' routes are right. Call it once the nodes agree. Returns the problem, or an empty text.
  [[nodiscard]] std::string compare_all();
  [[nodiscard]] std::int64_t metric(std::size_t node, std::string_view name) const;
  // Returns the error of a shard server or of a start; empty means none.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  // Counts how often each route was announced, by shard and filter.
  using Routes = std::map<std::pair<ShardId, std::string>, int>;
  [[nodiscard]] Routes routes_of(std::size_t node);

  // Returns the places whose nodes have to run and to agree.
  [[nodiscard]] std::vector<std::size_t> all() const;
  // Returns those of them that should have a replica of the group.
  [[nodiscard]] std::vector<std::size_t> holders(raft::GroupId group) const;
  void turn(std::size_t node);
  void hear(std::size_t node, const Answers::One& answer);
  void note_problem(std::size_t node, const std::string& what);

  const ServerLimits limits_;
  const std::size_t places_;
  Hear hear_;
  Instant now_{std::chrono::hours(1)};
  std::array<Disk, kAddresses> disks_;
  std::array<std::uint8_t, kAddresses> lives_{};
  std::uint8_t last_serial_;
  std::array<bool, kAddresses> hangs_{};
  std::array<std::optional<Instant>, kAddresses> ends_by_{};  // Set for a node that stops.
  std::array<std::unique_ptr<NodeKit>, kAddresses> kits_;     // Destroyed before the disks.
  std::array<Routes, kAddresses> routes_;  // As each node's first front knows them.
  ServerNetwork network_;
  std::string problem_;
};

// Returns whether the node has applied the placement in each group of which it should have a
// replica, and runs no other group.
[[nodiscard]] bool follows_placement(ShardServer& server);
// Returns whether the node follows a spread placement in which no replica has to move.
[[nodiscard]] bool rests_spread(ShardServer& server);

// --- what a store holds --------------------------------------------------------------------------

// The rows of a shard's state, "table key" → value, independent of the generation and of how queues
// are cut into pages. Call ShardServer::save_all first.
using StateRows = std::map<std::string, std::string>;
[[nodiscard]] StateRows state_rows(const Disk& disk, ShardId shard);
// Describes the first difference; empty means none.
[[nodiscard]] std::string difference(const StateRows& one, const StateRows& other);
// Returns whether the store has each payload that a shard uses, whole, and nothing of any other.
[[nodiscard]] bool stores_only_used_payloads(const ShardServer& server);
// Counts the rows of generations other than the current one.
[[nodiscard]] std::size_t leftover_rows(const Disk& disk, ShardId shard);
// Returns whether the disk has any row or marker of the group.
[[nodiscard]] bool has_remains(const Disk& disk, raft::GroupId group);

}  // namespace godwit::shard_server
