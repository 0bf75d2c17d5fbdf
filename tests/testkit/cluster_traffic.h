// What fronts ask the leaders of a ServerCluster, and what they were promised.
#pragma once

#include <map>
#include <set>
#include <string>

#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server {

class ClusterTraffic {
 public:
  void hear(const records::Answer& answer);

  // Each is asked of whoever leads the shard; of nobody if none does.

  // A message on a topic of its own, to be kept there.
  void publish(ServerCluster& cluster, ShardId shard);
  // Client and filter are numbers of few; what is not possible is ignored there.
  void open(ServerCluster& cluster, ShardId shard, std::size_t client);
  void subscribe(ServerCluster& cluster, ShardId shard, std::size_t client, std::size_t filter);
  void unsubscribe(ServerCluster& cluster, ShardId shard, std::size_t client, std::size_t filter);
  // With the session.
  void end(ServerCluster& cluster, ShardId shard, std::size_t client);

  [[nodiscard]] std::size_t acknowledged() const { return acknowledged_.size(); }
  // Of what was acknowledged, something that this node does not have; empty: it has all.
  [[nodiscard]] std::string missing(ShardServer& server) const;

 private:
  static void request(ServerCluster& cluster, ShardId shard, records::Command command);
  [[nodiscard]] records::Owned owned(ShardId shard, std::size_t client) const;

  std::uint64_t published_ = 0;
  std::set<std::uint64_t> acknowledged_;
  std::map<std::pair<ShardId, std::size_t>, records::Owned> owners_;
};

}  // namespace godwit::shard_server
