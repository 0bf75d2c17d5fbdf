// How nodes introduce themselves: the first message of every stream, in both directions.
//
// An address is only where a node is found; who it is lies on its disk, and `process` tells a
// restarted node from the one that was there before. Pure; thread: any.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/result.h"
#include "cluster/peer/refusal.h"

namespace godwit::peer {

// 128 random bits.
using Id = std::array<std::byte, 16>;

// The feature levels from which streams carry pulses (frame.h) and nodes send progress notes
// (broker/post). A node of level 1 would refuse both.
inline constexpr std::uint32_t kPulseLevel = 2;
inline constexpr std::uint32_t kProgressLevel = 2;
// From this level on, replicas apply the leader's verdicts in an entry (broker/host/seat.h).
inline constexpr std::uint32_t kVerdictLevel = 3;
// From this level on, a node that is late says so on the status stream (broker/post).
inline constexpr std::uint32_t kDelayLevel = 3;

// What a version of Godwit can speak, from the lowest level to the highest.
struct FeatureRange {
  std::uint32_t min = 1;
  std::uint32_t max = 3;
  friend bool operator==(const FeatureRange&, const FeatureRange&) = default;
};

struct Identity {
  Id cluster{};
  NodeId node;
  Id disk{};
  Id process{};  // Drawn at each start.
  FeatureRange features;
  std::string address;  // "name:port", by which the others know this node.
  friend bool operator==(const Identity&, const Identity&) = default;
};

struct Hello {
  Identity identity;
  // What the receiver of batches takes before it has said that it took what came earlier.
  std::uint64_t credit_bytes = 0;
  friend bool operator==(const Hello&, const Hello&) = default;
};

inline constexpr std::size_t kHelloBytesMax = 1024;
inline constexpr std::size_t kAddressBytesMax = 300;  // A DNS name has at most 253.

[[nodiscard]] Bytes encode(const Hello& hello);
// Fields that this version does not know are passed over: a newer node may say more.
[[nodiscard]] Result<Hello, Refusal> decode_hello(ByteView bytes);

// "name" of "name:port"; of "[::1]:port" what stands in brackets.
[[nodiscard]] std::string_view host_of(std::string_view address);
// Whether "name:port" is on this machine. Without TLS nobody proves who he is, so nobody from
// elsewhere may be reached or listen.
[[nodiscard]] bool is_loopback(std::string_view address);

}  // namespace godwit::peer
