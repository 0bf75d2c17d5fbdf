// Brokers holds the processes of a run, with their disks, their network and their clock. It checks
// what clients cannot see.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "tests/sim/cluster/gossip_watch.h"
#include "tests/sim/cluster/layout.h"
#include "tests/testkit/front_world.h"

namespace godwit::cluster_sim {

inline constexpr Instant kBegin{std::chrono::hours(1)};

class Brokers {
 public:
  // `layout` outlives this object. No process runs yet.
  Brokers(std::uint64_t seed, const Layout& layout);

  // The process gets the disk and the policy of its place.
  void start(std::size_t place, testkit::WorldOptions options);
  // Sends the clients away, as SIGTERM does.
  void stop(std::size_t place);
  // Returns whether the process exits now, because its stop is over or it is no member any more.
  [[nodiscard]] bool exits(std::size_t place);
  void end(std::size_t place);
  void lose_disk(std::size_t place);
  void set_policy(std::size_t place, std::shared_ptr<const access::Policy> policy);

  void pass(Duration time);
  // Runs at most so many steps of the threads of a process.
  void work(std::size_t place, std::uint64_t steps);
  // Runs all processes until nothing is due, and lets a moment pass.
  void round();
  // Runs rounds until all nodes have been ready at the layout's level for some seconds.
  void gather();
  // In a spread layout, asks for three copies, and then now and again for the removal of a node.
  // That node joins anew with an empty disk.
  void operate();

  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] bool runs(std::size_t place) const { return all_.at(place).node != nullptr; }
  [[nodiscard]] bool listens(std::size_t place) const {
    return runs(place) && !all_.at(place).ends_by;
  }
  // Returns whether the node listens, and knows of no move or removal.
  [[nodiscard]] bool rests(std::size_t place) const;
  // Returns whether the nodes at the first places all run and are ready.
  [[nodiscard]] bool are_ready(std::size_t places) const;
  [[nodiscard]] testkit::FrontWorld& node(std::size_t place) const { return *all_.at(place).node; }
  [[nodiscard]] shard_server::ShardServer& server(std::size_t place) const;
  [[nodiscard]] shard_server::Disk& disk(std::size_t place) { return all_.at(place).disk; }
  [[nodiscard]] shard_server::ServerNetwork& network() { return network_; }
  // Returns the first violation; empty means none.
  [[nodiscard]] const std::string& problem() const {
    return problem_.empty() ? network_.problem() : problem_;
  }

 private:
  struct Broker {
    shard_server::Disk disk;
    std::uint8_t lives = 0;
    std::shared_ptr<const access::Policy> policy;  // Null: all is allowed.
    std::unique_ptr<testkit::FrontWorld> node;
    std::optional<Instant> ends_by;  // Set while it stops.
    bool has_retired = false;
  };

  [[nodiscard]] bool moves(std::size_t place) const {
    return runs(place) && !network_.is_frozen(place);
  }
  void look_at_edge_ids(std::size_t place);
  void note(const std::string& problem) { problem_ = problem_.empty() ? problem : problem_; }

  const Layout& layout_;
  sim::Chance chance_;
  Instant now_ = kBegin;
  Instant next_operation_ = kBegin;
  std::array<Broker, shard_server::kAddresses> all_;
  shard_server::ServerNetwork network_;
  GossipWatch gossip_;
  std::map<NodeId, records::LaneId> edge_processes_;
  std::string problem_;
};

}  // namespace godwit::cluster_sim
