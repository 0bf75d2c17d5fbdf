// Estimates the size and the work that a command adds to a log entry.
#pragma once

#include <cstddef>

#include "broker/records/commands/command.h"

namespace godwit::shard_server {

[[nodiscard]] std::size_t bytes_of(const records::Command& command);

// Estimates how many messages a shard sends when it applies the command. The size does not show
// that: each acknowledgement makes room for a message, and an opened session gets a full window.
[[nodiscard]] std::size_t work_of(const records::Command& command);

// Returns whether the command may be refused, because its sender learns of that and can try again.
// A command that ends something is always accepted: it would never be resent, and there are never
// more of these commands than things to end.
[[nodiscard]] bool can_be_refused(const records::Command& command);

}  // namespace godwit::shard_server
