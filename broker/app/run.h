// Runs the whole program for main(), and returns the exit code.
#pragma once

namespace godwit::app {

[[nodiscard]] int run(int argc, const char* const* argv);

}  // namespace godwit::app
