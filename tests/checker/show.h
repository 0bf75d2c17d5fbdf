// Prints a history as text, one line per event, to investigate what the judge has found.
#pragma once

#include <string>

#include "tests/checker/event.h"

namespace godwit::checker {

// "7.5244 client 28#1 node 1 delivered client 11's 222 check/shared/1 value 48 qos 1 id 1807".
[[nodiscard]] std::string line_of(const Event& event, std::uint64_t began_ns);

// Writes all events to standard output. Returns the exit status of the program.
[[nodiscard]] int show_file(const std::string& path);

}  // namespace godwit::checker
