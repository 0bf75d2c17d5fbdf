// The limits and the identity of a shard server. Only the id of a new node changes, once.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/encoding/siphash.h"
#include "base/time.h"
#include "broker/records/member_report.h"
#include "broker/records/payload_ref.h"
#include "broker/records/shard_mail.h"
#include "cluster/membership/features.h"
#include "cluster/raft/types/ids.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"

namespace godwit::shard_server {

// This bounds the denials of one entry (leader/queue_guard.h). Further messages are queued, and the
// rules are checked when they are delivered.
inline constexpr std::size_t kDenialBytesMax = std::size_t{4} << 20U;
// An entry holds the largest record, the commands in front of it, and its denials.
inline constexpr std::size_t kEntryBytesMax =
    records::kRecordBytesMax + kDenialBytesMax + (std::size_t{4} << 20U);

struct ServerLimits {
  // Limit on the entries of a shard that are on their way to the disk: one is being written, and
  // one fills meanwhile.
  std::size_t entries_in_flight_max = 2;
  std::size_t entry_bytes_max = std::size_t{512} << 10U;
  // An entry takes no more commands when applying it is this much work (common/command_size.h).
  std::size_t entry_work_max = 4'096;
  // While the unapplied entries of all shards have this many bytes, a shard with a full entry
  // waits. This bounds the data in front of a heartbeat, and the size of one write to the disk.
  std::size_t bytes_in_flight_max = std::size_t{8} << 20U;
  // Limit on the bytes that wait for the log, counted separately for the lane and for requests.
  // Anything beyond it is refused (kBusy).
  std::size_t waiting_bytes_max = std::size_t{8} << 20U;
  // A larger message or command is refused (kTooLarge).
  std::size_t record_bytes_max = records::kRecordBytesMax;
  std::size_t waiting_requests_max = 100'000;
  // Limit on the memory for sessions, subscriptions and delayed wills in all shards. Beyond it, new
  // persistent sessions are refused (kNoRoom).
  std::size_t session_bytes_max = SIZE_MAX;
  // P-3: limit on the QoS 2 messages that a shard still has to forward, counting one copy for each
  // destination. A new QoS 2 publish is accepted as long as the limit is not exceeded.
  std::size_t outbox_bytes_max = std::size_t{32} << 20U;
  // P-15: the state of a shard is written when this many bytes or sessions have changed, or when no
  // entry has come for this time. A busy shard waits `busy_save_factor` times as long, because most
  // rows that it would write are of messages in flight, which are gone a moment later.
  std::size_t unwritten_bytes_max = std::size_t{8} << 20U;
  Duration unwritten_time_max = std::chrono::seconds(1);
  std::size_t unwritten_sessions_max = 4'096;
  int busy_save_factor = 1;
  // Acknowledgements for which nothing waits stay out of the log for so long, unless another
  // command takes them along.
  Duration ack_delay{};
  // While the shards led here have so many entries in flight, further ones wait for up to
  // `round_delay`. They then share their frames and syncs.
  std::size_t round_entries = SIZE_MAX;
  Duration round_delay{};
  // Such acknowledgements, and the replies to them, wait so long for a peer batch that goes anyway.
  Duration link_delay{};

  // The next limits apply from feature level 3 on. One entry serves at most so many
  // sessions of a broadcast, or of a node that has died.
  std::uint32_t slice_sessions_max = 4'096;
  // A payload of this size or more is stored once on a node, in pieces.
  std::size_t large_payload_bytes = std::size_t{32} << 10U;
  std::uint32_t piece_bytes = records::kPieceBytesMax;
  std::size_t copy_bytes_per_second = SIZE_MAX;  // Limit for the payloads of arriving snapshots.
  Duration payload_sweep_interval = std::chrono::seconds(1);
  // Messages go straight to the members of a shared group after so many have passed its shard, and
  // only if no connected member has a smaller Receive Maximum than this. Neither is 0. Below
  // feature level 4, the second limit counts.
  std::uint32_t straight_warm_up = 16;
  std::uint16_t straight_window_min = 8;
  std::uint16_t straight_window_min_at_level_3 = records::kMemberWindowMax;

  // While other nodes follow its outline, a replica keeps this much of the latest changes to it. A
  // leader keeps up to eight times as much for a node that is behind.
  std::size_t outline_history_bytes_max = std::size_t{1} << 20U;
  std::size_t outline_piece_bytes = std::size_t{256} << 10U;  // One change may make it longer.
  // A snapshot travels in chunks of this size; one row may make a chunk longer.
  std::size_t snapshot_chunk_bytes = replica::kChunkBytes;
  // The expiry interval of sessions without a connection is lowered to this value whenever a
  // process attaches to a shard led here.
  std::uint32_t session_expiry_seconds_max = UINT32_MAX;
  // This process owns sessions for so long without hearing from their leader (leases.h).
  Duration lease = std::chrono::seconds(5);
  // So many workers apply entries and save states. With 1, the shard server does that itself.
  std::uint16_t workers = 1;
};

struct ServerIdentity {
  NodeId node;                     // 0 until a cluster has admitted this node.
  std::uint16_t thread_count = 1;  // Number of fronts in this process.
  records::LaneId process;         // Random, drawn at the start (P-2).
  HashKey hash_key;                // Also random and drawn at the start.
  bool is_clustered = false;       // If true, fronts get retained messages from shards.
  std::uint16_t shard_count = 1;   // Number of shards in the cluster.
  // Shard time starts from this pair: Unix time and the node's clock at the start (P-14).
  records::ShardTime wall_at_start;
  Instant started;
  std::uint32_t level = 1;  // The feature level that the store is marked with; it only rises.
  bool is_edge = false;     // The node has no disk, and only outlines of the shards.
  bool is_spread = false;  // Each shard has three or five copies; see membership::State::is_spread.
  bool is_in_memory = false;  // No other version will ever read what this node holds.

  [[nodiscard]] bool has(membership::Feature feature) const { return has_feature(level, feature); }
  [[nodiscard]] bool has_cutoffs() const {
    return is_clustered && has(membership::Feature::kCutoffs);
  }
  // A node that is alone and has no disk stays at the first level, and may still store anything.
  [[nodiscard]] bool may_store(membership::Feature feature) const {
    return has(feature) || (is_in_memory && !is_clustered);
  }
};

// Unless the cluster is spread, a shard that waits for its replica has a Raft core with this id. No
// message is addressed to it, so it knows no leader and writes nothing.
inline constexpr raft::ReplicaId kNoReplica{UINT64_MAX};

[[nodiscard]] constexpr raft::GroupId group_of(ShardId shard) {
  return raft::GroupId(shard.value() + 1U);  // Group 0 is the meta group.
}
[[nodiscard]] constexpr ShardId shard_of(raft::GroupId group) {
  return ShardId(static_cast<std::uint16_t>(group.value() - 1U));
}

}  // namespace godwit::shard_server
