// Describes a node's membership and replicas, for a simulator whose cluster does not become whole.
#pragma once

#include <string>

#include "broker/shard_server/server/shard_server.h"

namespace godwit::shard_server {

[[nodiscard]] std::string describe_member(ShardServer& server);

}  // namespace godwit::shard_server
