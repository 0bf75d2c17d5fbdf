// Sends the requests of fronts to the leaders of a ServerCluster, and records acknowledgements.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server {

class ClusterTraffic {
 public:
  void hear(const records::Answer& answer);

  // Each request goes to the shard's leader; it is dropped if the shard has no leader.

  // Stores a retained message on a new topic.
  void publish(ServerCluster& cluster, ShardId shard);
  // Clients and filters are small numbers. The shard ignores a request that is not possible.
  // Replaces the retained message of one topic, so that its former payload loses a use.
  void replace(ServerCluster& cluster, ShardId shard);
  void open(ServerCluster& cluster, ShardId shard, std::size_t client);
  void subscribe(ServerCluster& cluster, ShardId shard, std::size_t client, std::size_t filter);
  void unsubscribe(ServerCluster& cluster, ShardId shard, std::size_t client, std::size_t filter);
  // Closes the connection and ends its session.
  void end(ServerCluster& cluster, ShardId shard, std::size_t client);

  [[nodiscard]] std::size_t acknowledged() const { return acknowledged_.size(); }
  // Names an acknowledged message that a replica of this node lacks; empty means none.
  [[nodiscard]] std::string missing(ShardServer& server) const;

 private:
  static void request(ServerCluster& cluster, ShardId shard, records::Command command);
  [[nodiscard]] records::Owned owned(ShardId shard, std::size_t client) const;

  std::size_t replaced_ = 0;
  std::vector<ShardId> published_;  // The shard of each message, whose numbers begin at 1.
  std::set<std::uint64_t> acknowledged_;
  std::map<std::pair<ShardId, std::size_t>, records::Owned> owners_;
};

}  // namespace godwit::shard_server
