// A node drives its Raft groups with these times and limits.
#pragma once

#include "broker/shard_server/common/settings.h"
#include "cluster/replica/driver.h"

namespace godwit::shard_server {

// Adds the delays with which a node saves entries, frames and rows (ADR 0036).
[[nodiscard]] inline ServerLimits with_delays(ServerLimits limits) {
  limits.busy_save_factor = 5;
  limits.ack_delay = std::chrono::milliseconds(150);
  limits.link_delay = std::chrono::milliseconds(100);
  limits.round_entries = 4;
  limits.round_delay = std::chrono::milliseconds(100);
  return limits;
}

[[nodiscard]] inline replica::DriverOptions driver_options(bool is_clustered) {
  replica::DriverOptions options;
  // The driver checks the time after applying this many bytes of entries.
  options.raft.apply_bytes_max = std::size_t{16} << 10U;
  options.readies_per_turn_max = 64;
  if (!is_clustered) {
    options.log_entries_kept = 0;  // No follower can ask for old entries.
    options.raft.log_cache_bytes_max = 0;
    return options;
  }
  // The heartbeats of 64 groups are most of an idle node's work. Three heartbeats may be lost
  // before a follower starts an election.
  options.raft.heartbeat_interval = std::chrono::milliseconds(250);
  // The leader's lease then lasts for two heartbeats.
  options.raft.lost_leader_percent = 60;
  options.raft.tells_commits = false;
  options.raft.untold_commits_max = 8;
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
