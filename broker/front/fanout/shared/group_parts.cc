#include "broker/front/fanout/shared/group_parts.h"

#include <algorithm>
#include <tuple>

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/records/group_list.h"

namespace godwit::front {
namespace {

using routing::Destination;

Destination part_of(const Destination& group, std::uint8_t index) {
  return Destination::of_group(records::part_of(records::GroupId(group.number), index).value());
}

}  // namespace

void GroupParts::choose(mqtt::TopicName topic, std::optional<std::uint32_t> publisher, Instant now,
                        std::vector<Destination>& all) const {
  const auto groups = std::partition(all.begin(), all.end(), [](const Destination& one) {
    return one.kind != Destination::Kind::kGroup;
  });
  // Only parts that all members are in get messages, so the fewest count.
  std::sort(groups, all.end(), [](const Destination& a, const Destination& b) {
    return planted(Mutant::kFillsWidestParts)
               ? std::tie(a.number, b.parts) < std::tie(b.number, a.parts)
               : std::tie(a.number, a.parts) < std::tie(b.number, b.parts);
  });
  const auto first = static_cast<std::size_t>(groups - all.begin());
  all.erase(std::unique(groups, all.end(),
                        [](const auto& a, const auto& b) { return a.number == b.number; }),
            all.end());
  for (std::size_t at = first, end = all.size(); at < end; ++at) {
    const Destination group = all[at];
    if (group.parts == 1) {
      continue;
    }
    rare_branch<"a message goes to a part of a group">();
    if (settings_.share_strategy == routing::ShareStrategy::kRoundRobin) {
      all[at] = part_of(group, next_in_turn(group, now));
    } else if (settings_.share_strategy == routing::ShareStrategy::kHashTopic) {
      all[at] = part_of(group, mqtt::part_of_topic(topic.text(), group.parts));
    } else if (publisher) {
      all[at] = part_of(group, static_cast<std::uint8_t>(*publisher % group.parts));
    } else {
      for (std::uint8_t index = 1; index < group.parts; ++index) {
        all.push_back(part_of(group, index));
      }
    }
  }
}

// The fronts begin at different parts. Each skips those whose shard takes nothing.
std::uint8_t GroupParts::next_in_turn(const Destination& group, Instant now) const {
  constexpr std::uint64_t kNodeStep = 7;
  const std::uint64_t turn =
      sent_ / kRun + settings_.shards.node.value() * kNodeStep + settings_.self.value();
  for (std::uint8_t step = 0; step < group.parts; ++step) {
    const auto index = static_cast<std::uint8_t>((turn + step) % group.parts);
    const ShardId shard =
        records::shard_of(records::GroupId(part_of(group, index).number), settings_.shards.count);
    if (!leases_.is_down(shard, now) && !leases_.is_full(shard) &&
        !leases_.state(shard).skips(false, now)) {
      return index;
    }
  }
  return 0;
}

}  // namespace godwit::front
