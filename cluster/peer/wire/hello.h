// A node identifies itself with a Hello, the first message of every stream in both directions.
//
// An address only locates a node; its identity is stored on its disk. `process` distinguishes a
// restarted node from its previous run. The code is pure, and any thread may use it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/result.h"
#include "cluster/peer/wire/refusal.h"

namespace godwit::peer {

// 128 random bits.
using Id = std::array<std::byte, 16>;

// The peer versions from which streams carry pulses (frame.h) and nodes send progress notes
// (broker/shard_server/transport). A node of version 1 would refuse both.
inline constexpr std::uint32_t kPulseVersion = 2;
inline constexpr std::uint32_t kProgressVersion = 2;
// From this version on, replicas apply the leader's verdicts in an entry
// (broker/shard_server/leader/leader_rules.h).
inline constexpr std::uint32_t kVerdictVersion = 3;
// From this version on, a node whose heartbeats are late sends delay notes on the status stream
// (broker/shard_server/transport).
inline constexpr std::uint32_t kDelayVersion = 3;
// From this version on, nodes have a meta group, and send reports on the status stream. They accept
// streams from nodes that are not members (security/roster.h).
inline constexpr std::uint32_t kMembershipVersion = 4;
// From this version on, a leader's lease is so short that its followers may elect early when its
// streams end (raft::Options::lost_leader_percent).
inline constexpr std::uint32_t kEarlyElectionVersion = 5;
// From this version on, nodes answer an operator's calls on the status stream, and replicas apply
// the command Purge (broker/admin).
inline constexpr std::uint32_t kAdministrationVersion = 6;
// From this version on, a node reads deliveries that share a message.
inline constexpr std::uint32_t kSharedMessageVersion = 7;
// Each feature level needs a version of its own (cluster/membership/features.h).
inline constexpr std::uint32_t kNewestVersion = 8;

// A node speaks these peer versions. Two nodes use the highest that both speak.
struct VersionRange {
  std::uint32_t min = 1;
  std::uint32_t max = kNewestVersion;
  friend bool operator==(const VersionRange&, const VersionRange&) = default;
};

struct Identity {
  Id cluster{};
  NodeId node;  // 0 until the cluster has admitted the node.
  Id disk{};
  Id process{};  // Chosen at random at each start.
  VersionRange versions;
  std::string address;  // "name:port", by which the others know this node.
  friend bool operator==(const Identity&, const Identity&) = default;
};

struct Hello {
  Identity identity;
  // The number of bytes of batches that the receiver accepts beyond its last receipt.
  std::uint64_t credit_bytes = 0;
  friend bool operator==(const Hello&, const Hello&) = default;
};

inline constexpr std::size_t kHelloBytesMax = 1024;
inline constexpr std::size_t kAddressBytesMax = 300;  // A DNS name has at most 253.

[[nodiscard]] Bytes encode(const Hello& hello);
// Skips fields that this version does not know, because a newer node may send more.
[[nodiscard]] Result<Hello, Refusal> decode_hello(ByteView bytes);

// Returns "name" for "name:port", and the part in brackets for "[::1]:port".
[[nodiscard]] std::string_view host_of(std::string_view address);
// Returns whether "name:port" is on this machine. Without TLS no node proves its identity, so a
// node may dial and listen only on loopback.
[[nodiscard]] bool is_loopback(std::string_view address);

}  // namespace godwit::peer
