#include "broker/front/fanout/forwarding.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/fanout/shared/group_storage.h"

namespace godwit::front {

// The two tables have no destination in common.
void Forwarding::look_up(TenantId tenant, mqtt::TopicName topic,
                         std::vector<routing::Destination>& out) const {
  needs_.routes.lookup(tenant, topic, out);
  needs_.settings.shards.routes->lookup(needs_.settings.self, tenant, topic, out);
}

records::Destinations Forwarding::keepers_of(TenantId tenant, const mqtt::Publish& publish) const {
  using enum routing::Destination::Kind;
  std::vector<routing::Destination> all;
  look_up(tenant, publish.topic, all);
  records::Destinations to;
  Bytes groups;
  for (const routing::Destination& one : all) {
    if (one.kind == kShard) {
      to.shards.push_back(one.shard());
    } else if (one.kind == kNodeAtQos0) {
      to.nodes.emplace_back(one.number);
    } else if (one.kind == kGroup) {
      records::add_group(groups, records::GroupId(one.number));
    }
  }
  to.groups = as_text(groups);
  if (publish.retain) {
    to.shards.push_back(needs_.shards.shard_of(tenant, publish.topic));
  }
  return to;
}

void Forwarding::find(const mqtt::Publish& publish, const PublishSource& source) {
  threads_.clear();
  nodes_.clear();
  shards_.clear();
  only_for_groups_.clear();
  named_.clear();
  loose_groups_.clear();
  const bool others_want_it = needs_.settings.thread_count > 1 ||
                              needs_.settings.shards.is_clustered ||
                              publish.qos != mqtt::Qos::kAtMostOnce;
  if (!others_want_it) {
    return;  // QoS 0 messages do not go through a log.
  }
  look_up(source.tenant, publish.topic, threads_);
  if (publish.qos != mqtt::Qos::kAtMostOnce && needs_.routes.has_parts()) {
    parts_.choose(publish.topic, source.share_hash(needs_.settings), source.received, threads_);
    parts_.advance(publish.payload.size());
  }
  if (needs_.leases.may_have_down_shards() && publish.qos != mqtt::Qos::kAtMostOnce &&
      skip_lost(threads_, source.received) && !source.is_in_shards) {
    needs_.probe.message_dropped(DropReason::kShardExcluded);
  }
  if (publish.retain) {
    needs_.way_waits.widen(source.tenant, publish.topic, threads_);
  }
  std::erase_if(threads_, [&](const routing::Destination& destination) {
    const bool is_thread = destination.kind == routing::Destination::Kind::kIoThread;
    if (!is_thread) {
      file(destination, publish.qos);
    }
    return !is_thread;
  });
  if (publish.qos != mqtt::Qos::kAtMostOnce && !needs_.leases.knows_all_routes(source.received)) {
    leave_it_to_all_shards();
  }
  if (const std::size_t groups = named().size(); groups > 1) {
    records::sort_groups(named_);
    needs_.long_fanouts.charge(groups);
  }
}

std::optional<ShardId> Forwarding::shard_of(const routing::Destination& destination) const {
  if (destination.kind == routing::Destination::Kind::kGroup) {
    return GroupStorage::shard_of(destination.number, needs_.settings);
  }
  return destination.kind == routing::Destination::Kind::kShard ? std::optional(destination.shard())
                                                                : std::nullopt;
}

[[gnu::noinline]] bool Forwarding::skip_lost(std::vector<routing::Destination>& all,
                                             Instant now) const {
  bool is_a_loss = false;
  std::erase_if(all, [&](const routing::Destination& one) {
    const auto shard = shard_of(one);
    const bool is_skipped = shard && needs_.leases.state(*shard).skips(one.is_clean(), now);
    is_a_loss = is_a_loss || (is_skipped && !one.is_clean());
    return is_skipped;
  });
  return is_a_loss;
}

[[gnu::noinline]] bool Forwarding::needs_shard(TenantId tenant, const mqtt::Publish& publish,
                                               Instant now,
                                               const std::function<bool(ShardId)>& is_it) const {
  std::vector<routing::Destination> all;
  if (publish.qos != mqtt::Qos::kAtMostOnce) {
    look_up(tenant, publish.topic, all);
    parts_.choose(publish.topic, std::nullopt, now, all);
    skip_lost(all, now);
  }
  return (publish.retain && is_it(needs_.shards.shard_of(tenant, publish.topic))) ||
         std::ranges::any_of(all, [&](const routing::Destination& one) {
           const auto shard = shard_of(one);
           return shard && is_it(*shard);
         });
}

void Forwarding::file(const routing::Destination& destination, mqtt::Qos published) {
  using enum routing::Destination::Kind;
  const bool is_at_most_once = published == mqtt::Qos::kAtMostOnce;
  if (destination.kind == kNode || (destination.kind == kNodeAtQos0 && is_at_most_once)) {
    add_node(NodeId(destination.number));
  } else if (destination.kind == kGroup && !is_at_most_once) {
    name_group(destination.number);
  } else if (destination.kind == kShard && !is_at_most_once) {
    add_shard(destination.shard());
  } else if (destination.kind == kGroupAtNodes) {
    loose_groups_.push_back(destination.number);
  }
}

void Forwarding::add_shard(ShardId shard) {
  if (std::ranges::find(shards_, shard) == shards_.end()) {
    shards_.push_back(shard);
  } else {
    std::erase(only_for_groups_, shard);
  }
}

void Forwarding::add_node(NodeId node) {
  if (node != needs_.settings.shards.node && std::ranges::find(nodes_, node) == nodes_.end()) {
    nodes_.push_back(node);
  }
}

void Forwarding::name_group(std::uint64_t group) {
  // Groups beyond the limit get the message from their homes.
  if (named().size() < records::GroupList::kMax) {
    records::add_group(named_, records::GroupId(group));
    const ShardId shard = GroupStorage::shard_of(group, needs_.settings);
    if (std::ranges::find(shards_, shard) == shards_.end()) {
      shards_.push_back(shard);
      only_for_groups_.push_back(shard);
    }
  }
}

// Any shard may have subscribers that this front does not know. Such a subscriber may be in a
// shared group that another shard stores, so the publish also names all matching groups.
void Forwarding::leave_it_to_all_shards() {
  rare_branch<"a publish goes to all shards">();
  shards_.clear();
  for (std::uint16_t shard = 0; shard < needs_.settings.shards.count; ++shard) {
    shards_.emplace_back(shard);
  }
  named_.clear();
  records::add_group(named_, records::kMatchingGroups);
}

// --- sending -------------------------------------------------------------------------------------

template <class Give>
void Forwarding::choose_nodes(const mqtt::Publish& publish, const PublishSource& source,
                              Give give) {
  for (const std::uint64_t group : loose_groups_) {
    if (!named().contains(records::GroupId(group))) {
      const GroupNodes::Parcel parcel{group, source.tenant, publish,
                                      source.share_hash(needs_.settings)};
      give(parcel, needs_.group_nodes.choose(parcel));
    }
  }
}

records::GroupList Forwarding::share_out(const mqtt::Publish& publish,
                                         const PublishSource& source) {
  if (loose_groups_.empty() || source.is_in_shards) {
    return named();
  }
  skipped_ = named_;
  std::size_t sent = 0;
  choose_nodes(publish, source, [&](const GroupNodes::Parcel& parcel, NodeId node) {
    if (node == needs_.settings.shards.node) {
      return;  // The local fan-out reaches the group's home.
    }
    if (records::GroupList(skipped_).size() < records::GroupList::kMax) {
      records::add_group(skipped_, records::GroupId(parcel.group));
    } else if (needs_.group_nodes.has_members_here(parcel.group)) {
      return;  // Beyond the limit, the home cannot be told to skip the message.
    }
    needs_.group_nodes.send(parcel, node);
    ++sent;
  });
  if (sent > 0 && records::GroupList(skipped_).size() > 1) {
    records::sort_groups(skipped_);
    needs_.long_fanouts.charge(sent);
  }
  return records::GroupList(skipped_);
}

bool Forwarding::send(const mqtt::Publish& publish, const mqtt::Publish* retained,
                      const PublishSource& source, bool is_fanned_out) {
  stamp_ = retained != nullptr && publish.qos == mqtt::Qos::kAtMostOnce
               ? needs_.shards.stamps().next(source.tenant, publish.topic)
               : records::Stamp();
  if (!nodes_.empty()) {
    needs_.shards.publish_to_nodes(publish,
                                   {.tenant = source.tenant,
                                    .publisher = source.full_hash(needs_.settings),
                                    .author = source.author(),
                                    .stamp = stamp_},
                                   nodes_);
  }
  qos0_queues_.offer(publish, source);
  const mqtt::Publish* to_store = needs_.settings.shards.is_in_memory ? nullptr : retained;
  return (!shards_.empty() || to_store != nullptr) &&
         hand_to_shards(publish, to_store, source, is_fanned_out);
}

void Forwarding::send_ordered(const mqtt::Publish& publish, const PublishSource& source,
                              const records::Destinations& to) {
  const std::size_t bytes =
      publish.topic.text().size() + publish.properties.raw().size() + publish.payload.size();
  Connection* client = source.ticket.whom == FanoutTicket::For::kClient
                           ? needs_.connections.find(source.ticket.connection)
                           : nullptr;
  const std::uint64_t pending_ack =
      client == nullptr
          ? needs_.pending_acks.add_without_client(1, bytes)
          : needs_.pending_acks.add(
                *client, {.packet_id = source.ticket.packet_id, .parts = 1, .bytes = bytes});
  needs_.shards.send_ordered(
      publish,
      {.tenant = source.tenant,
       .publisher = source.full_hash(needs_.settings),
       .author = source.author(),
       .routed = source.received,
       .connection = client == nullptr
                         ? std::nullopt
                         : std::optional(number_of(needs_.settings.self, client->id))},
      to, pending_ack);
}

records::Destinations Forwarding::leave_to_shard(const mqtt::Publish& publish,
                                                 const PublishSource& source) {
  records::Destinations to;
  qos0_queues_.offer(publish, source);  // A will may have QoS 0.
  to.nodes = nodes_;
  to.shards = shards_;
  to.groups = as_text(named_);
  if (publish.retain && !needs_.settings.shards.is_in_memory) {
    to.retained = needs_.shards.shard_of(source.tenant, publish.topic);
  }
  // The groups may already have a resent message.
  if (!publish.dup || publish.qos != mqtt::Qos::kExactlyOnce) {
    choose_nodes(publish, source, [&](const GroupNodes::Parcel& parcel, NodeId node) {
      if (node == needs_.settings.shards.node) {
        needs_.members.bring(parcel, source.received);
      } else {
        needs_.group_nodes.send(parcel, node);
      }
    });
  }
  return to;
}

// `sends_pieces` stands for a cluster at feature level 3.
bool Forwarding::may_go_straight(const mqtt::Publish& publish) const {
  constexpr std::size_t kGroupsApartMax = 8;  // Each group costs a copy of the message.
  return !named_.empty() &&
         (needs_.settings.shards.sends_pieces || needs_.settings.shards.is_alone_on_disk()) &&
         needs_.settings.share_strategy == routing::ShareStrategy::kRoundRobin &&
         publish.qos == mqtt::Qos::kAtLeastOnce && !publish.retain &&
         named().size() <= kGroupsApartMax && !named().contains(records::kMatchingGroups);
}

// P-16: QoS 2 and retained messages always wait, and so does a message for a silent shard.
bool Forwarding::may_answer_early(const mqtt::Publish& publish, Instant now) const {
  return publish.qos == mqtt::Qos::kAtLeastOnce && !publish.retain &&
         std::ranges::all_of(shards_,
                             [&](ShardId shard) { return needs_.leases.is_fresh(shard, now); });
}

bool Forwarding::hand_to_shards(const mqtt::Publish& publish, const mqtt::Publish* retained,
                                const PublishSource& source, bool is_fanned_out) {
  ShardPublisher::Source from{.tenant = source.tenant,
                              .publisher = source.full_hash(needs_.settings),
                              .author = source.author(),
                              .stamp = stamp_,
                              .shards = shards_,
                              .retained = retained,
                              .routed = source.received,
                              .groups = named()};
  std::uint32_t answers = needs_.shards.answers(publish, from);
  Connection* waits = answers == 0 || source.ticket.whom != FanoutTicket::For::kClient
                          ? nullptr
                          : needs_.connections.find(source.ticket.connection);
  const std::size_t bytes =
      publish.topic.text().size() + publish.properties.raw().size() + publish.payload.size();
  if (waits != nullptr) {
    from.connection = number_of(needs_.settings.self, waits->id);
  }
  if (waits != nullptr && (waits->answered_early || planted(Mutant::kPubackBeforeCommit)) &&
      may_answer_early(publish, source.received)) {
    needs_.shards.send(
        publish, from,
        {ShardWaiter::Kind::kEarly, needs_.pending_acks.add_early(*waits, answers, bytes)});
    return false;
  }
  // The shard server may hold such a message, so only one whose client waits is sent apart.
  if (waits != nullptr && may_go_straight(publish)) {
    for (const ShardId shard : only_for_groups_) {
      std::erase(shards_, shard);
    }
    from.shards = shards_;
    from.groups_apart = std::exchange(from.groups, {});
    answers = needs_.shards.answers(publish, from);
  }
  std::uint64_t pending_ack = 0;
  if (waits != nullptr) {
    if (publish.qos == mqtt::Qos::kAtLeastOnce && !publish.retain) {
      from.beat = needs_.beat.admit(*waits, source.received);
    }
    pending_ack = needs_.pending_acks.add(
        *waits, {.type = publish.qos == mqtt::Qos::kAtLeastOnce ? mqtt::PacketType::kPuback
                                                                : mqtt::PacketType::kPubrec,
                 .packet_id = source.ticket.packet_id,
                 .parts = answers + (is_fanned_out ? 0U : 1U),
                 .bytes = bytes});
    if (!is_fanned_out) {
      waits->pending_acks->fanout = pending_ack;
    }
  } else if (answers != 0 && source.ticket.whom == FanoutTicket::For::kOperator) {
    pending_ack = needs_.pending_acks.add_without_client(answers, bytes);
  }
  needs_.shards.send(
      publish, from,
      {pending_ack == 0 ? ShardWaiter::Kind::kNobody : ShardWaiter::Kind::kPublish, pending_ack});
  return pending_ack != 0;
}

}  // namespace godwit::front
