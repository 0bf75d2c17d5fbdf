// The surroundings of the clients of a simulated node: the time, the shards that a topic has to
// reach, and another node.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {

// The routes to the persistent sessions of all shards, as a front was told them (P-1).
class Routes {
 public:
  // Loads the routes from the saved state of a node that has just started.
  void begin(ShardServer& server);
  void hear(const RouteTold& route);
  [[nodiscard]] std::vector<ShardId> shards_of(std::string_view topic) const;

 private:
  std::array<std::map<std::string, int>, kShards> filters_;  // With subscriber counts.
};

// Publishes by lanes that lose, repeat and change the order of what they carry (P-2).
class FarNode {
 public:
  // Attaches to every shard. This is needed in each life of the node.
  void attach(ShardServer& server) const;
  // Adds a message to the lane to a shard, and sends a random part of that lane.
  void say(ShardServer& server, ShardId shard, std::string payload, std::uint64_t chance);
  // Sends all messages, in order.
  void send_all(ShardServer& server) const;
  [[nodiscard]] const std::vector<std::string>& said(ShardId shard) const {
    return said_.at(shard.value());
  }

 private:
  void send(ShardServer& server, ShardId shard, std::size_t from, std::size_t count) const;

  std::array<std::vector<std::string>, kShards> said_;
};

struct Surroundings {
  const Clock& clock;
  const Routes& routes;
};

}  // namespace godwit::shard_server
