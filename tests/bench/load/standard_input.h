// The harness ends a phase by closing the generator's standard input.
#pragma once

namespace godwit::bench {

// This function never waits. It reads and drops any input, one byte per call.
[[nodiscard]] bool input_ended();

}  // namespace godwit::bench
