// A Survey says which shards this node leads, and what they hold for connectors.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>

#include "base/ids.h"
#include "broker/connector/session/ledger.h"

namespace godwit::shard_server {
class ShardServer;
}

namespace godwit::node {

struct Survey {
  bool has_level = false;  // The feature level allows connectors.
  bool has_qos0_queues = false;
  bool has_letters = false;  // Dead letters are under way.
  std::set<ShardId> led;
  std::map<std::string, connector::QueueCounts, std::less<>> queues;  // The key is the name.
  std::set<std::string> taken;  // A client has the client id of these planned connectors.
};

// Thread: the shard server's.
[[nodiscard]] Survey take_survey(shard_server::ShardServer& server,
                                 std::span<const std::string> planned);

}  // namespace godwit::node
