// These two commands print until their time is over or they are interrupted.
#pragma once

#include <cstdint>
#include <string>

#include "broker/cli/ctl/console.h"

namespace godwit::cli {

// Prints the events of the trace that has just begun, and stops it at an interrupt.
void follow_trace(const RunningNode& node, const std::string& id, bool as_json, Console& console);

// Shows `godwit ctl top`. With 0 frames it does not end by itself.
void show_top(const RunningNode& node, std::uint32_t frames, Console& console);

}  // namespace godwit::cli
