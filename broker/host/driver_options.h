// The times and bounds with which a node drives its Raft groups.
#pragma once

#include "cluster/replica/driver.h"

namespace godwit::host {

[[nodiscard]] inline replica::DriverOptions driver_options(bool is_clustered) {
  replica::DriverOptions options;
  // The driver looks at the time after so many bytes of entries.
  options.raft.apply_bytes_max = std::size_t{16} << 10U;
  options.readies_per_turn_max = 64;
  if (!is_clustered) {
    options.log_entries_kept = 0;  // There are no followers that could ask for old ones.
    return options;
  }
  // The heartbeats of 64 groups are most of what an idle node does. Three may be lost before
  // somebody stands for election.
  options.raft.heartbeat_interval = std::chrono::milliseconds(250);
  options.raft.tells_commits = false;
  // A group has two entries in flight. What all groups send to a slow node has to fit its stream.
  options.raft.in_flight_bytes_max = std::size_t{1} << 20U;
  // A log may grow to twice this, which makes a gigabyte for 64 groups.
  options.log_bytes_kept = std::size_t{8} << 20U;
  return options;
}

}  // namespace godwit::host
