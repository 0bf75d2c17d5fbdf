#include "broker/shard_server/common/late_receivers.h"

#include <algorithm>

#include "base/telemetry/rare_branch.h"
#include "broker/records/commands/itinerary.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void LateReceivers::add_to(records::PublishBatch& batch, NodeId self, Instant now) const {
  if (!records::has_itineraries(batch.messages) || planted(Mutant::kNoLateReceivers)) {
    return;
  }
  std::string extended;
  std::size_t copied = 0;
  for (BigEndianReader reader(as_bytes(batch.messages)); reader.left() > 0;) {
    const std::size_t begin = reader.offset();
    records::MessageRecord message = records::take_record(reader).value();
    if (const Bytes itinerary = extend(message, self, now); !itinerary.empty()) {
      rare_branch<"a leader adds receivers to a retained message">();
      message.itinerary = itinerary;
      extended.append(batch.messages, copied, begin - copied)
          .append(records::shared_record(message).view());
      copied = reader.offset();
    }
  }
  batch.messages.replace(0, copied, extended);
}

Bytes LateReceivers::extend(const records::MessageRecord& message, NodeId self, Instant now) const {
  const auto shard_count = static_cast<std::uint16_t>(leases_.size());
  auto itinerary =
      message.itinerary.empty() ? std::nullopt : records::itinerary_of(message, shard_count);
  // A message that has expired on its way is for groups only.
  if (!itinerary || !itinerary->destinations.is_versioned || message.is_for_groups_only) {
    return {};
  }
  std::vector<routing::Destination> found;
  table_->lookup(ThreadIndex(0), message.tenant, message.topic, found);
  std::erase_if(found, [&](const routing::Destination& one) {
    return one.kind == routing::Destination::Kind::kShard &&
           leases_.at(one.shard().value()).skips(one.is_clean(), now);
  });
  for (std::uint16_t shard = 0; shard < shard_count; ++shard) {
    if (now >= leases_[shard].knows_routes_until && !planted(Mutant::kAddsByOldRoutes)) {
      found.push_back(routing::Destination::of(ShardId(shard)));  // P-1
    }
  }
  const auto add = [](auto& all, auto one) {
    if (std::ranges::find(all, one) == all.end()) {
      all.push_back(one);
    }
  };
  records::Destinations& to = itinerary->destinations;
  const std::size_t shards = to.shards.size();
  const std::size_t nodes = to.nodes.size();
  using enum routing::Destination::Kind;
  const bool is_at_qos0 = message.qos == mqtt::Qos::kAtMostOnce;
  if (is_at_qos0) {
    add(to.nodes, self);  // The table lacks those routes of this node that only QoS 0 takes.
  }
  for (const routing::Destination& one : found) {
    if (one.kind == kShard && !is_at_qos0) {
      add(to.shards, one.shard());
    } else if (one.kind == kNode || (one.kind == kNodeAtQos0 && is_at_qos0)) {
      add(to.nodes, NodeId(one.number));
    }
  }
  if (to.shards.size() == shards && to.nodes.size() == nodes) {
    return {};
  }
  return records::itinerary_bytes(to, itinerary->origin, /*is_extended=*/true);
}

}  // namespace godwit::shard_server
