// The fronts of a process hold copies of its replicas' routes and retained messages (P-1, P-10).
// These functions keep the copies current, on leaders and followers alike.
//
// Used on the shard server's thread. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "base/containers/packed_map.h"
#include "broker/shard/shard.h"
#include "broker/shard_server/common/request.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

// Visits one route for each subscription that brings messages to the shard.
void for_each_route_of(shard::Shard& shard, const std::function<void(const RouteTold&)>& visit);

// These two functions pass on the changes that an applied entry has made.
void tell_routes(ShardId shard, const shard::Effects& effects, std::uint16_t thread_count,
                 Answers& answers);
void tell_retained(ShardId shard, const shard::Effects& effects, std::uint16_t thread_count,
                   Answers& answers);

// A FrontCopy describes what the fronts hold of a state that a snapshot is about to replace.
struct FrontCopy {
  using Name = std::pair<TenantId, std::string>;
  std::map<Name, std::int64_t> routes;  // Number of subscriptions, by filter.
  PackedMap retained = {};              // `topic_key_of` makes the keys.
  bool has_unnamed_routes = false;      // `routes` has only the shared groups, as in an outline.
};
[[nodiscard]] std::string topic_key_of(const records::MessageRecord& message);
[[nodiscard]] Result<FrontCopy, shard::ApplyError> front_copy_of(shard::Shard& shard);
// Takes these routes and retained messages from the fronts. A negative number adds routes.
void take_back(ShardId shard, const FrontCopy& surplus, std::uint16_t thread_count,
               Answers& answers);

// When a new replica replaces a former one or an outline, the fronts keep their copy, because
// leases and reads rely on it. They get the difference when the new replica has come as far.
struct KeptCopy {
  FrontCopy copy;
  raft::LogIndex until;  // The last entry of which the fronts have everything.
};

// Tells the fronts, which hold `before`, the routes and retained messages that the shard has now.
[[nodiscard]] Result<void, shard::ApplyError> replace_front_copy(FrontCopy before,
                                                                 shard::Shard& shard,
                                                                 std::uint16_t thread_count,
                                                                 Answers& answers);

// Among many retained messages, a larger payload is left out.
inline constexpr std::size_t kOutlinedBytesMax = 256;
// Returns the stub that stands for a retained record among many, if its payload is large enough.
[[nodiscard]] std::optional<std::string> stub_for_outline(
    const shard::Shard& shard, ByteView record,
    std::size_t payload_bytes_min = kOutlinedBytesMax + 1);

}  // namespace godwit::shard_server
