// GroupParts chooses the part of a shared group that gets a message (docs/internals/parts.md).
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "broker/front/common/settings.h"
#include "broker/front/shards/held_leases.h"
#include "broker/routing/route_table.h"

namespace godwit::front {

class GroupParts {
 public:
  GroupParts(const FrontSettings& settings, const HeldLeases& leases)
      : settings_(settings), leases_(leases) {}

  // Replaces each group in `all` by one of its parts. `publisher` is the hash of the client. If the
  // choice needs it and it is not given, all parts take the group's place.
  void choose(mqtt::TopicName topic, std::optional<std::uint32_t> publisher, Instant now,
              std::vector<routing::Destination>& all) const;
  // Counts a message that has gone to the chosen parts, and once more for each KiB.
  void advance(std::size_t payload_bytes) {
    sent_ += std::min<std::uint64_t>(1 + (payload_bytes >> 10U), kRun);
  }

 private:
  // So many messages go to one part, where they share entries and hints.
  static constexpr std::uint64_t kRun = 128;

  [[nodiscard]] std::uint8_t next_in_turn(const routing::Destination& group, Instant now) const;

  const FrontSettings& settings_;
  const HeldLeases& leases_;
  std::uint64_t sent_ = 0;
};

}  // namespace godwit::front
