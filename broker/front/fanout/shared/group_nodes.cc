#include "broker/front/fanout/shared/group_nodes.h"

#include "broker/front/shards/message_bytes.h"

namespace godwit::front {

std::optional<std::uint64_t> strategy_hash(const FrontSettings& settings, mqtt::TopicName topic,
                                           std::uint32_t publisher) {
  switch (settings.share_strategy) {
    case routing::ShareStrategy::kHashTopic:
      return siphash(settings.shards.placement_key, as_bytes(topic.text()));
    case routing::ShareStrategy::kHashClient:
      return publisher;
    case routing::ShareStrategy::kRoundRobin:
      break;
  }
  return std::nullopt;
}

bool GroupNodes::hear(std::uint64_t group, const records::NodeRouteTold& told) {
  routing::GroupSpread& spread = all_.try_emplace(group, settings_->shards.node).first->second;
  const records::NodeRoute& route = told.route;
  const bool begins_or_ends = spread.set(told.node, route.add ? route.members : 0, route.full);
  if (spread.empty()) {
    all_.erase(group);
  }
  return begins_or_ends;
}

NodeId GroupNodes::choose(const Parcel& parcel) {
  const auto found = all_.find(parcel.group);
  if (found == all_.end() || (settings_->shares_local_first && found->second.is_ready_here())) {
    return settings_->shards.node;
  }
  return found->second.choose(strategy_hash(*settings_, parcel.publish.topic, parcel.publisher));
}

void GroupNodes::send(const Parcel& parcel, NodeId node) {
  mqtt::Publish publish = parcel.publish;
  publish.qos = mqtt::Qos::kAtMostOnce;
  link_->mail().node_publishes.push_back(
      {{node},
       records::for_group_only(to_record(publish, parcel.tenant, parcel.publisher),
                               records::GroupId(parcel.group)),
       parcel.hand_ons});
}

bool GroupNodes::hand_on(Parcel parcel) {
  const auto found = all_.find(parcel.group);
  if (found == all_.end() || parcel.hand_ons >= kHandOnsMax) {
    return false;
  }
  const std::optional<NodeId> node =
      found->second.choose_other(strategy_hash(*settings_, parcel.publish.topic, parcel.publisher));
  if (node) {
    ++parcel.hand_ons;
    send(parcel, *node);
  }
  return node.has_value();
}

}  // namespace godwit::front
