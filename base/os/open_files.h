// These functions handle the limit on file descriptors (each connection takes one) and the three
// standard descriptors.
#pragma once

#include <cstdint>

namespace godwit::os {

// Raises the soft limit to the hard limit, and returns the limit that then applies.
[[nodiscard]] std::uint64_t raise_open_files_limit();

// Returns how many client connections fit: the limit minus what the process needs for itself and
// for `others` (the store, HTTP). The result is at most `wanted` and at least 1.
[[nodiscard]] std::uint32_t connections_that_fit(std::uint32_t wanted, std::uint64_t open_files,
                                                 std::uint64_t others);

// Opens /dev/null for each of the descriptors 0, 1 and 2 that is closed. Otherwise a client's
// socket could get the number that the log is written to.
void fill_standard_descriptors();

}  // namespace godwit::os
