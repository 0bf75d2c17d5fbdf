// A Survey says which shards this node leads, and what they hold for connectors.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "base/ids.h"
#include "broker/connector/session/ledger.h"

namespace godwit::shard_server {
class ShardServer;
}

namespace godwit::node {

struct Survey {
  bool has_level = false;  // The feature level allows connectors.
  std::set<ShardId> led;
  std::map<std::string, connector::QueueCounts, std::less<>> queues;  // The key is the name.
};

// Thread: the shard server's.
[[nodiscard]] Survey take_survey(shard_server::ShardServer& server);

}  // namespace godwit::node
