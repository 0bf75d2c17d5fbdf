// What a command brings into an entry of the log, beside what every command costs.
#pragma once

#include <cstddef>

#include "broker/records/command.h"

namespace godwit::host {

[[nodiscard]] std::size_t bytes_of(const records::Command& command);

// Estimates how many messages a shard sends when it applies the command. Its bytes do not say that:
// each acknowledgement makes room for a message, and a session that opens gets a window of them.
[[nodiscard]] std::size_t work_of(const records::Command& command);

// Somebody hears of it and can begin anew. What ends something is taken however much waits: nobody
// would say it again, and there is no more of it than of what it is about.
[[nodiscard]] bool can_be_refused(const records::Command& command);

}  // namespace godwit::host
