// Three brokers whose work takes time. Each has one thread and its own clock, which runs ahead of
// the world's while the thread is busy. The output of a turn is sent when the turn has ended.
#pragma once

#include <array>
#include <memory>

#include "tests/testkit/front_world.h"
#include "tests/testkit/server_network.h"
#include "tests/testkit/world_shards.h"

namespace godwit::storm_sim {

class SlowCluster {
 public:
  static constexpr Duration kTick = std::chrono::milliseconds(1);

  // A replica needs `message_time` to queue a message or to take it out, and a front for a packet.
  SlowCluster(std::uint64_t seed, Duration message_time);

  void tick();
  [[nodiscard]] Instant now() const { return now_; }

  // Returns null if the node is dead.
  [[nodiscard]] testkit::FrontWorld* node(std::size_t place) const {
    return nodes_.at(place).world.get();
  }
  [[nodiscard]] bool is_busy(std::size_t place) const { return node(place)->now() > now_; }
  [[nodiscard]] Duration time_worked(std::size_t place) const { return nodes_.at(place).worked; }
  // Counts the terms on living nodes that ended without their leader's consent.
  [[nodiscard]] std::int64_t leaders_lost() const;

  void kill(std::size_t place);
  // Makes the next turn take `time` longer, as a slow read from the disk does.
  void stall(std::size_t place, Duration time) { nodes_.at(place).stall = time; }

 private:
  struct Node {
    shard_server::Disk disk;
    std::unique_ptr<testkit::FrontWorld> world;  // Destroyed before the disk.
    std::vector<testkit::FrontWorld::Reading> packet_counts;
    std::int64_t packets = 0;
    Instant late_from = kNever;  // The watching thread sees the value of the last finished turn.
    Duration stall{};
    Duration worked{};
  };

  void turn(std::size_t place);
  void announce_delays();

  const Duration message_time_;
  Instant now_{std::chrono::hours(1)};
  std::array<Node, shard_server::kNodes> nodes_;
  shard_server::ServerNetwork network_;
};

}  // namespace godwit::storm_sim
