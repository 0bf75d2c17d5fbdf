#include "broker/shard_server/leader/late_receivers.h"

#include <algorithm>

#include "base/telemetry/rare_branch.h"
#include "broker/records/commands/itinerary.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void LateReceivers::add_to(records::PublishBatch& batch, Instant now) const {
  if (!records::has_itineraries(batch.messages) || planted(Mutant::kNoLateReceivers)) {
    return;
  }
  std::string extended;
  std::size_t copied = 0;
  for (BigEndianReader reader(as_bytes(batch.messages)); reader.left() > 0;) {
    const std::size_t begin = reader.offset();
    records::MessageRecord message = records::take_record(reader).value();
    if (const Bytes itinerary = extend(message, now); !itinerary.empty()) {
      rare_branch<"a leader adds receivers to a retained message">();
      message.itinerary = itinerary;
      extended.append(batch.messages, copied, begin - copied)
          .append(records::shared_record(message).view());
      copied = reader.offset();
    }
  }
  batch.messages.replace(0, copied, extended);
}

Bytes LateReceivers::extend(const records::MessageRecord& message, Instant now) const {
  const auto shard_count = static_cast<std::uint16_t>(leased_until_.size());
  auto itinerary =
      message.itinerary.empty() ? std::nullopt : records::itinerary_of(message, shard_count);
  // A message that has expired on its way has QoS 0.
  if (!itinerary || !itinerary->destinations.is_versioned ||
      message.qos == mqtt::Qos::kAtMostOnce) {
    return {};
  }
  std::vector<routing::Destination> found;
  table_->lookup(ThreadIndex(0), message.tenant, message.topic, found);
  for (std::uint16_t shard = 0; shard < shard_count; ++shard) {
    if (now >= leased_until_[shard] && !planted(Mutant::kAddsByOldRoutes)) {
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
  for (const routing::Destination& one : found) {
    if (one.kind == routing::Destination::Kind::kShard) {
      add(to.shards, ShardId(static_cast<std::uint16_t>(one.number)));
    } else if (one.kind == routing::Destination::Kind::kNode) {
      add(to.nodes, NodeId(one.number));
    }
  }
  if (to.shards.size() == shards && to.nodes.size() == nodes) {
    return {};
  }
  return records::itinerary_bytes(to, itinerary->origin, to.shards.size() > shards);
}

}  // namespace godwit::shard_server
