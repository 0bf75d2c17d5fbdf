// Ids of the shared groups whose messages are stored in shards (P-11), and lists of these ids.
//
// Such a group has its own session, in the shard that its id selects. The session's client id is
// derived from the group's id, and no client can have it.
//
// Pure; thread: any.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/encoding/big_endian.h"
#include "base/ids.h"
#include "broker/mqtt/text/part.h"

namespace godwit::records {

// A group's id is the keyed hash of tenant and shared subscription ("$share/…"). It is the same on
// all nodes of a cluster and never changes (P-17).
struct GroupTag;
using GroupId = StrongId<GroupTag, std::uint64_t>;

// A sender that does not know all groups uses this id instead of naming them; each shard then finds
// its own matching groups. A real group has this id with a chance of only one in 2^64.
inline constexpr GroupId kMatchingGroups{};

// Each part of a group is a group of its own, in the next shard. The first has the id of the whole.
[[nodiscard]] constexpr GroupId part_of(GroupId group, std::uint8_t index) {
  return GroupId(group.value() + index);
}

// A member may say what the full queue of its group does. It needs feature level 4.
enum class WhenFull : std::uint8_t { kUnsaid, kDropOldest, kRefuse };
[[nodiscard]] constexpr WhenFull to_when_full(std::uint64_t number) {
  return number <= 2 ? static_cast<WhenFull>(number) : WhenFull::kUnsaid;
}

// A view of ids in ascending order, eight big-endian bytes each.
class GroupList {
 public:
  static constexpr std::size_t kMax = UINT16_MAX;  // Most groups that a record can name.

  GroupList() = default;
  explicit GroupList(ByteView ids) : ids_(ids.first(ids.size() / 8 * 8)) {}

  [[nodiscard]] ByteView bytes() const { return ids_; }
  [[nodiscard]] bool empty() const { return ids_.empty(); }
  [[nodiscard]] std::size_t size() const { return ids_.size() / 8; }
  template <class Visit>
  void for_each(Visit visit) const {
    for (BigEndianReader reader(ids_); reader.left() > 0;) {
      visit(GroupId(reader.number(8)));
    }
  }
  // Says whether the list has the group, or a part of it. The group matches the topic. The search
  // is binary, because a client can have ten thousand groups on one topic.
  [[nodiscard]] bool contains(GroupId group) const {
    std::size_t first = 0;
    std::size_t end = size();
    while (first < end) {
      const std::size_t middle = first + (end - first) / 2;
      if (at(middle) < group) {
        first = middle + 1;
      } else {
        end = middle;
      }
    }
    const bool is_named = first < size() && at(first).value() - group.value() < mqtt::kPartsMax;
    return is_named || (!empty() && at(0) == kMatchingGroups);  // kMatchingGroups sorts first.
  }
  friend bool operator==(const GroupList& a, const GroupList& b) {
    return as_text(a.ids_) == as_text(b.ids_);
  }

 private:
  [[nodiscard]] GroupId at(std::size_t place) const {
    return GroupId(BigEndianReader(ids_.subspan(8 * place)).number(8));
  }

  ByteView ids_;
};

inline void add_group(Bytes& list, GroupId group) { put_big_endian(list, group.value(), 8); }
// Sorts the list. Call it after adding more than one group.
inline void sort_groups(Bytes& list) {
  std::vector<GroupId> groups;
  GroupList(list).for_each([&](GroupId group) { groups.push_back(group); });
  std::ranges::sort(groups);
  list.clear();
  std::ranges::for_each(groups, [&](GroupId group) { add_group(list, group); });
}

// Returns the shard that has the group's session.
[[nodiscard]] constexpr ShardId shard_of(GroupId group, std::uint16_t shard_count) {
  return ShardId(static_cast<std::uint16_t>(group.value() % shard_count));
}

// Returns the groups in `list` that belong to `shard`, and kMatchingGroups if the list has it.
[[nodiscard]] inline Bytes groups_of(GroupList list, ShardId shard, std::uint16_t shard_count) {
  Bytes its;
  list.for_each([&](GroupId group) {
    if (group == kMatchingGroups || shard_of(group, shard_count) == shard) {
      add_group(its, group);
    }
  });
  return its;
}

// Returns the client id of a group's session: U+0000, which MQTT-1.5.4-2 forbids to clients,
// followed by the group's id.
[[nodiscard]] inline std::string client_id_of(GroupId group) {
  Bytes name{std::byte{0}};
  add_group(name, group);
  return std::string(as_text(name));
}
// Returns nothing if the client id belongs to a client and not to a group.
[[nodiscard]] inline std::optional<GroupId> group_of(std::string_view client_id) {
  if (client_id.size() != 9 || client_id.front() != '\0') {
    return std::nullopt;
  }
  BigEndianReader reader(as_bytes(client_id.substr(1)));
  return GroupId(reader.number(8));
}

}  // namespace godwit::records
