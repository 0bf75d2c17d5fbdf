// A Survey says which shards this node leads, and what they hold for connectors.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "base/ids.h"
#include "broker/connector/session/ledger.h"
#include "broker/routing/process_routes.h"

namespace godwit::shard_server {
class ShardServer;
}

namespace godwit::node {

struct Survey {
  bool has_level = false;    // The feature level allows connectors.
  bool has_level_4 = false;  // It allows parts, QoS 0 in queues and copies of retained messages.
  bool has_letters = false;  // Dead letters are under way.
  std::set<ShardId> led;
  // These have the names of parts as keys.
  std::map<std::string, connector::QueueCounts, std::less<>> queues;
  std::set<std::string> taken;  // A client has the client id of these planned parts.
  // The queues of these connectors have so many parts, in whichever shards they lie.
  std::map<std::string, std::uint8_t, std::less<>> parts;
};

// `known` has the client ids of parts by their names. Thread: the shard server's.
using PartIds = std::map<std::string, std::string, std::less<>>;
[[nodiscard]] Survey take_survey(shard_server::ShardServer& server,
                                 const routing::ProcessRoutes& routes, const PartIds& known);

}  // namespace godwit::node
