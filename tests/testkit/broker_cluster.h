// Three brokers with a replica of every shard, in one thread: fronts, shard servers, disks, and a
// network between them that loses nothing unless a test says so. Further nodes may join.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string_view>

#include "tests/testkit/front_world.h"
#include "tests/testkit/server_network.h"
#include "tests/testkit/world_shards.h"

namespace godwit::testkit {

class BrokerCluster {
 public:
  static constexpr std::size_t kPlaces = 9;

  // Returns when all nodes accept clients. `options` apply to every node, apart from its shards.
  // Below the newest level, the nodes begin with stores of the first release.
  explicit BrokerCluster(const WorldOptions& options = {},
                         const shard_server::ServerLimits& limits = {},
                         std::uint32_t level = membership::kNewestLevel);

  // Asks all nodes for this feature level, and gives them the time to rise.
  void raise_level(std::uint32_t level = membership::kNewestLevel);
  // Asks for so many copies of each shard, and calls `await_moves`.
  void spread(std::size_t copies = membership::kVoters);
  // Lets time pass until all storage nodes that run are ready, and no replica has to move.
  void await_moves();
  // Changes to a disk apply to the node that starts with it afterwards.
  [[nodiscard]] shard_server::Disk& disk(std::size_t place) { return disks_.at(place); }
  // Advances the time and runs everything that is due, on all nodes.
  void pass(Duration time);
  [[nodiscard]] Instant now() const { return now_; }

  [[nodiscard]] FrontWorld& node(std::size_t place) const { return *nodes_.at(place); }
  // Connects a client and expects a successful CONNACK.
  TestClient& connect(std::size_t place, std::string_view client_id, const ConnectSpec& spec);
  // Subscribes and expects a SUBACK with that QoS.
  void subscribe(TestClient& client, std::string_view filter, mqtt::Qos qos);
  // Sends the packet and runs the cluster until all its effects have arrived.
  template <class Packet>
  void send(TestClient& client, const Packet& packet) {
    client.send(packet);
    pass(kSoon);
  }

  // Cuts the node's power, which also ends the connections of its clients.
  void kill(std::size_t place);
  // Lets the time pass while this node does nothing. Its connections to the others stay.
  void stall(std::size_t place, Duration time);
  // Changes to these options and limits apply to nodes that start afterwards.
  [[nodiscard]] WorldOptions& options() { return options_; }
  [[nodiscard]] shard_server::ServerLimits& limits() { return limits_; }
  // At a place from kNodes on, this adds a storage node unless an edge node was there.
  void start(std::size_t place);
  // Starts an edge node at a place from kNodes on.
  void start_edge(std::size_t place);
  // Lets time pass until the node accepts clients, and expects that within half a minute.
  void await_ready(std::size_t place);
  // Stops the node as SIGTERM does, and expects it to end in time. Its clients are destroyed.
  void stop(std::size_t place);
  void cut_off(std::size_t place, bool is_cut_off) { network_.cut_off(place, is_cut_off); }
  // Cuts the link between two nodes.
  void cut(std::size_t one, std::size_t other) { network_.cut(one, other); }
  // Cuts all links between these two nodes and the others.
  void split(std::size_t one, std::size_t other) { network_.split(one, other); }
  // Delays the traffic between two nodes.
  using Streams = shard_server::ServerNetwork::Streams;
  void hold(std::size_t one, std::size_t other, Streams streams = Streams::kBoth) {
    network_.hold(one, other, streams);
  }
  void mend() { network_.mend(); }
  void delay_frames_to(std::size_t place, Duration delay) {
    network_.delay_frames_to(place, delay);
  }
  // Returns how many ReadQueries the nodes have sent each other.
  [[nodiscard]] std::size_t read_queries() const { return read_queries_; }
  // Returns how many Raft frames and peer batches they have sent.
  [[nodiscard]] std::size_t batches() const { return batches_; }
  // Sets the step of the clock, which is also the time from one node to another.
  void set_round(Duration round) { round_ = round; }

 private:
  static constexpr Duration kSoon = std::chrono::milliseconds(200);

  WorldOptions options_;
  shard_server::ServerLimits limits_;
  Instant now_{std::chrono::hours(1)};
  std::array<shard_server::Disk, kPlaces> disks_;
  std::array<std::uint8_t, kPlaces> lives_{};
  std::array<std::unique_ptr<FrontWorld>, kPlaces> nodes_;  // Destroyed before the disks.
  shard_server::ServerNetwork network_;
  std::optional<std::size_t> stalled_;
  std::size_t read_queries_ = 0;
  std::size_t batches_ = 0;
  Duration round_ = std::chrono::milliseconds(5);
};

}  // namespace godwit::testkit
