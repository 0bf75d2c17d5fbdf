// The exit codes of the process. The help and docs/operations/configuration.md document them.
#pragma once

namespace godwit::os {

inline constexpr int kExitOk = 0;
inline constexpr int kExitFailure = 1;  // Something failed while running.
inline constexpr int kExitUsage = 2;    // Command line, configuration or start-up is wrong.
inline constexpr int kExitDisk = 3;     // The disk failed during a write.
// `godwit ctl` has these as well.
inline constexpr int kExitNotFound = 4;
inline constexpr int kExitIncomplete = 5;  // The part of a node is missing.
inline constexpr int kExitDenied = 6;      // The token is missing or wrong, or its role too small.
// `godwit cluster status --check` has these.
inline constexpr int kExitDegraded = 7;  // A node is down, or not ready.
inline constexpr int kExitOutage = 8;    // A shard has no leader.

}  // namespace godwit::os
