// Defines the ids that several rooms share. An id that only one room uses is defined in that room.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>

namespace godwit {

// StrongId gives a number its own type, so that a packet id is never mistaken for the index of a
// connection.
template <class Tag, class Rep>
class StrongId {
 public:
  using rep = Rep;

  constexpr StrongId() = default;
  constexpr explicit StrongId(Rep value) : value_(value) {}

  [[nodiscard]] constexpr Rep value() const { return value_; }
  // clang-tidy takes the comparison's hidden zero for a null pointer.
  friend constexpr auto operator<=>(StrongId, StrongId) = default;  // NOLINT(modernize-use-nullptr)

 private:
  Rep value_{};
};

// A tenant has its own client ids, topics and rules. There is one today, number 0; the id is in
// every key and every call because it cannot be added later (P-17).
struct TenantIdTag;
using TenantId = StrongId<TenantIdTag, std::uint32_t>;
// The broker stores its own records, such as bans, as retained messages of this tenant. They are
// thus replicated and backed up like any message, and no client can reach them.
inline constexpr TenantId kOwnTenant{UINT32_MAX};

// ThreadIndex numbers the I/O threads of this process, from 0.
struct ThreadIndexTag;
using ThreadIndex = StrongId<ThreadIndexTag, std::uint16_t>;

// NodeId names a broker node of the cluster, and ShardId a shard of the cluster's state. They are
// defined here because destinations already use them.
struct NodeIdTag;
using NodeId = StrongId<NodeIdTag, std::uint64_t>;
struct ShardIdTag;
using ShardId = StrongId<ShardIdTag, std::uint16_t>;

// FilterId is the number of a subscribed topic filter in the topic index of one I/O thread; 0 means
// none. It is defined here because a session stores its subscriptions by these numbers and never
// sees an index.
struct FilterIdTag;
using FilterId = StrongId<FilterIdTag, std::uint32_t>;

}  // namespace godwit

// NOLINTBEGIN(bugprone-std-namespace-modification): the standard allows it for our own types.
template <class Tag, class Rep>
struct std::hash<godwit::StrongId<Tag, Rep>> {
  std::size_t operator()(godwit::StrongId<Tag, Rep> id) const noexcept {
    return std::hash<Rep>{}(id.value());
  }
};
// NOLINTEND(bugprone-std-namespace-modification)
