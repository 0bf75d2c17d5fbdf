// What is around the clients of a simulated node: the time, which shards a topic has to reach, and
// another node.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {

// What a front knows of the durable sessions of all shards, by what it was told (P-1).
class Routes {
 public:
  // The node has started: what was in its saved state.
  void begin(ShardServer& server);
  void hear(const RouteTold& route);
  [[nodiscard]] std::vector<ShardId> shards_of(std::string_view topic) const;

 private:
  std::array<std::map<std::string, int>, kShards> filters_;  // With how many subscribe to each.
};

// Publishes by lanes that lose, repeat and change the order of what they carry (P-2).
class FarNode {
 public:
  // To every shard, which has to be told of it in each life of the node.
  void attach(ShardServer& server) const;
  // Says it to a shard, and sends any part of what it has said there.
  void say(ShardServer& server, ShardId shard, std::string payload, std::uint64_t chance);
  // Everything, in order.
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
