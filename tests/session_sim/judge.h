// What must hold, over all that clients saw: the checker's invariants (world.h).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tests/session_sim/clients.h"

namespace godwit::shard_server {

// Both say what is wrong; empty: nothing.

// At the end, when everything has come that will. `said`: all payloads but those of wills.
[[nodiscard]] std::string judge_messages(const std::vector<Client>& clients,
                                         std::set<std::string> said);
// At any time when the shards have read their logs.
[[nodiscard]] std::string judge_retained(const std::vector<Client>& clients, ShardServer& server);

}  // namespace godwit::shard_server
