// Three nodes that have a replica of every shard, in one thread: the real shard servers, and
// between them a network that loses, delays and damages as the test wants.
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

  // Hears what shard servers answer their fronts, but for routes.
  using Hear = std::function<void(const records::Answer& answer)>;
  ServerCluster(std::uint64_t seed, const ServerLimits& limits, Hear hear);

  // Every node takes what has arrived, has its turn, and writes; then time passes.
  void round();
  void rounds(int count);
  // Until this holds; false: it does not within a minute of its time.
  bool until(const std::function<bool()>& holds);

  // Its power is gone, with all but the oldest `kept` of its unsynced writes.
  void crash(std::size_t node, std::size_t kept);
  void start(std::size_t node);
  // Nothing comes to it or from it.
  void cut_off(std::size_t node, bool is_cut_off) { network_.cut_off(node, is_cut_off); }
  // Nothing is written any more, and nothing fails.
  void hang_disk(std::size_t node, bool hangs) { hangs_[node] = hangs; }
  void set_faults(const NetworkFaults& faults) { network_.set_faults(faults); }

  [[nodiscard]] bool runs(std::size_t node) const { return kits_[node] != nullptr; }
  [[nodiscard]] ShardServer& server(std::size_t node) { return kits_[node]->server(); }
  [[nodiscard]] Disk& disk(std::size_t node) { return disks_[node]; }
  [[nodiscard]] std::optional<std::size_t> leader(ShardId shard) const;
  // All run, each shard is led, and everybody has applied the same.
  [[nodiscard]] bool agree() const;
  // Once they agree: everything is written, every store holds the same and nothing else, and what
  // fronts were told of routes is true. Empty: so it is.
  [[nodiscard]] std::string compare_all();
  [[nodiscard]] std::int64_t metric(std::size_t node, std::string_view name) const;
  // What went wrong in a shard server or at a start; empty: nothing.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  // By shard and filter, how often it was told.
  using Routes = std::map<std::pair<ShardId, std::string>, int>;
  [[nodiscard]] Routes routes_of(std::size_t node);

  void turn(std::size_t node);
  void hear(std::size_t node, const Answers::One& answer);
  void note_problem(std::size_t node, const std::string& what);

  const ServerLimits limits_;
  Hear hear_;
  Instant now_{std::chrono::hours(1)};
  std::array<Disk, kNodes> disks_;
  std::array<std::uint8_t, kNodes> lives_{};
  std::array<bool, kNodes> hangs_{};
  std::array<std::unique_ptr<NodeKit>, kNodes> kits_;  // After the disks: they end first.
  std::array<Routes, kNodes> routes_;                  // As the first front of each knows them.
  ServerNetwork network_;
  std::string problem_;
};

// --- what a store holds --------------------------------------------------------------------------

// The rows of a shard's state, "table key" → value, without what tells one generation from another
// and how queues are cut into pages. Call ShardServer::save_all before.
using StateRows = std::map<std::string, std::string>;
[[nodiscard]] StateRows state_rows(const Disk& disk, ShardId shard);
// The first difference, for a human; empty: none.
[[nodiscard]] std::string difference(const StateRows& one, const StateRows& other);
// Rows of other generations than the one that counts.
[[nodiscard]] std::size_t leftover_rows(const Disk& disk, ShardId shard);

}  // namespace godwit::shard_server
