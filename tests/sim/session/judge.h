// Checks the invariants of the checker (world.h) against everything that the clients saw.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tests/sim/session/clients.h"

namespace godwit::shard_server {

// Both functions return the violation; empty means none.

// Call this at the end, when all messages have arrived. `said` has all payloads except wills.
[[nodiscard]] std::string judge_messages(const std::vector<Client>& clients,
                                         std::set<std::string> said);
// Call this at any time when the shards have read their logs.
[[nodiscard]] std::string judge_retained(const std::vector<Client>& clients, ShardServer& server);

}  // namespace godwit::shard_server
