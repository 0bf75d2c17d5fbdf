// A node drives its Raft groups with these times and limits.
#pragma once

#include "cluster/replica/driver.h"

namespace godwit::shard_server {

[[nodiscard]] inline replica::DriverOptions driver_options(bool is_clustered) {
  replica::DriverOptions options;
  // The driver checks the time after applying this many bytes of entries.
  options.raft.apply_bytes_max = std::size_t{16} << 10U;
  options.readies_per_turn_max = 64;
  if (!is_clustered) {
    options.log_entries_kept = 0;  // No follower can ask for old entries.
    return options;
  }
  // The heartbeats of 64 groups are most of an idle node's work. Three heartbeats may be lost
  // before a follower starts an election.
  options.raft.heartbeat_interval = std::chrono::milliseconds(250);
  // The leader's lease then lasts for two heartbeats.
  options.raft.lost_leader_percent = 60;
  options.raft.tells_commits = false;
  // A group has two entries in flight. The data of all groups for a slow node must fit its stream.
  options.raft.in_flight_bytes_max = std::size_t{1} << 20U;
  // A log may grow to twice this, which makes a gigabyte for 64 groups.
  options.log_bytes_kept = std::size_t{8} << 20U;
  // Two leaders fill a new node, so it receives four shards at a time.
  options.snapshots_max = 2;
  options.replayed_bytes_max = std::size_t{1} << 20U;
  return options;
}

}  // namespace godwit::shard_server
