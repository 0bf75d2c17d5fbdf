// The harness ends a phase by closing the generator's standard input.
#pragma once

namespace godwit::bench {

enum class Input { kNothing, kLine, kEnded };

// These functions never wait. They read one byte per call.
[[nodiscard]] Input read_input();
[[nodiscard]] inline bool input_ended() { return read_input() == Input::kEnded; }

}  // namespace godwit::bench
