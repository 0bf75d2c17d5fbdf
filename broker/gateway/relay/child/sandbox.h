// Takes from the calling process, for good, all that the child does not need.
#pragma once

#include <cstddef>

#include "base/result.h"

namespace godwit::child {

// Returns true in a build with sanitizers. They need terabytes of addresses and report on standard
// error, so the child then has no bound on its memory and keeps that descriptor.
[[nodiscard]] bool is_sanitized();

// After this call, all threads can only use the descriptors that they have, read clocks and random
// numbers, and map `memory_bytes_max` more bytes, none of them executable. Any other system call
// fails with EPERM. The process must not serve after an error.
[[nodiscard]] Result<void> enter_sandbox(std::size_t memory_bytes_max);

}  // namespace godwit::child
