// Several tests of the room use these values.
#pragma once

#include <chrono>
#include <cstdint>
#include "base/ids.h"
#include "base/time.h"
#include "broker/records/ids.h"

namespace godwit::shard_server {

inline constexpr Instant kStart{std::chrono::hours(1)};

inline constexpr NodeId kLeader{2};

inline constexpr ShardId kShard{0};

inline constexpr int kRoundsOfTenSeconds = 500;

inline records::LaneId process(std::uint8_t number) { return {{std::byte{number}}}; }

}  // namespace godwit::shard_server
