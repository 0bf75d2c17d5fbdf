// The names of the numbers in a script. A misspelt one would leave its fault out silently.
#pragma once

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string>
#include <string_view>

namespace godwit::cluster_sim {

inline constexpr auto kNumberNames = std::to_array<std::string_view>(
    {"also",       "batch_delay", "batches",     "beat",       "cache",   "chunks",
     "clean",      "count",       "delay",       "drop",       "edges",   "empty",
     "every",      "exactly",     "expiry",      "for",        "former",  "frame_delay",
     "frames",     "groups",      "guest",       "keep_alive", "kept",    "lazy",
     "letters",    "level",       "made",        "memory",     "mixed",   "most",
     "narrow",     "no_local",    "nodes",       "noticed",    "once",    "oneway",
     "outdated",   "partners",    "parts",       "patience",   "pieces",  "planned",
     "qos",        "qos0",        "queue",       "recopy",     "refuses", "retain",
     "retained",   "rolls_back",  "room",        "row",        "seed",    "shards",
     "short_logs", "size",        "skew",        "skip",       "socket",  "some",
     "spread",     "stays",       "steered",     "stream",     "sync",    "threads",
     "tick",       "tight",       "to_one",      "unfounded",  "v3",      "will",
     "will_delay", "will_qos",    "will_retain", "window",     "workers", "write",
     "zones"});

// Throws std::invalid_argument.
constexpr void check_number_name(std::string_view name) {
  if (std::ranges::find(kNumberNames, name) == kNumberNames.end()) {
    throw std::invalid_argument("no line has a number of this name: " + std::string(name));
  }
}

// An unknown name does not compile, so every script that is drawn can be read again.
struct NumberName {
  // NOLINTNEXTLINE(google-explicit-constructor)
  consteval NumberName(const char* name) : text(name) { check_number_name(text); }
  std::string_view text;
};

}  // namespace godwit::cluster_sim
