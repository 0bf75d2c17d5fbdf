#include "broker/front/fanout/fanout.h"

#include <algorithm>

#include "base/check.h"
#include "broker/front/common/mutant.h"

namespace godwit::front {

FanoutResult Fanout::distribute(const mqtt::Publish& publish, const PublishSource& source) {
  records::GroupList named;
  const bool is_for_others =
      publish.retain || !needs_.routes.empty() || !needs_.leases.knows_all_routes(source.received);
  if (is_for_others) {
    find_destinations(publish, source);
    named = source.named != nullptr ? *source.named : records::GroupList(named_);
  }
  const bool done = deliver_locally(publish, source, named);
  const mqtt::Publish* retained = publish.retain ? to_retain(publish, source) : nullptr;
  if (retained != nullptr && needs_.retained.keeps_itself(publish) &&
      needs_.retained.is_home(source.tenant, publish.topic)) {
    needs_.retained.set(source.tenant, *retained, source.received);
  }
  if (!is_for_others) {
    return {.done = done};
  }
  hand_to_others(publish, retained, source, named);
  if (!nodes_.empty() && !source.is_in_shards) {
    const InShard* session =
        source.publisher == nullptr ? nullptr : source.publisher->in_shard.get();
    needs_.shards.publish_to_nodes(
        publish,
        {.tenant = source.tenant,
         .publisher = full_hash_of_publisher(source),
         .epoch = session == nullptr ? records::Epoch() : session->by.epoch},
        nodes_);
  }
  if (!source.is_in_shards) {
    give_to_loose_groups(publish, source, false);
  }
  const bool is_for_shards = (!shards_.empty() || retained != nullptr) && !source.is_in_shards;
  const bool has_pending_ack = is_for_shards && hand_to_shards(publish, retained, source, done);
  return {.done = done, .has_pending_ack = has_pending_ack};
}

const mqtt::Publish* Fanout::to_retain(const mqtt::Publish& publish, const PublishSource& source) {
  if (source.is_in_shards || publish.payload.empty() ||
      (source.has_place && !needs_.retained.is_too_much_for_disk(publish))) {
    return &publish;
  }
  needs_.retained.count_refused();
  // MQTT311-3.3.1-7: the previous retained message is removed. If the topic's home is another
  // thread, this front cannot check whether there is such a message.
  const bool is_nothing_there = needs_.retained.is_home(source.tenant, publish.topic) &&
                                !needs_.retained.has(source.tenant, publish.topic) &&
                                !needs_.shards.is_storing(source.tenant, publish.topic);
  if (is_nothing_there) {
    return nullptr;
  }
  removal_ = {};
  removal_.topic = publish.topic;
  removal_.qos = publish.qos;
  removal_.retain = true;
  return &removal_;
}

void Fanout::find_destinations(const mqtt::Publish& publish, const PublishSource& source) {
  destinations_.clear();
  nodes_.clear();
  shards_.clear();
  named_.clear();
  loose_groups_.clear();
  const bool others_want_it = needs_.settings.thread_count > 1 ||
                              needs_.settings.shards.is_clustered ||
                              publish.qos != mqtt::Qos::kAtMostOnce;
  if (!others_want_it) {
    return;  // QoS 0 messages do not go through a log.
  }
  needs_.routes.lookup(source.tenant, publish.topic, destinations_);
  std::erase_if(destinations_, [&](const routing::Destination& destination) {
    const bool is_thread = destination.kind == routing::Destination::Kind::kIoThread;
    if (!is_thread) {
      file(destination, publish.qos);
    }
    return !is_thread;
  });
  if (publish.qos != mqtt::Qos::kAtMostOnce && !needs_.leases.knows_all_routes(source.received)) {
    leave_it_to_all_shards();
  }
  if (const std::size_t groups = records::GroupList(named_).size(); groups > 1) {
    records::sort_groups(named_);
    needs_.long_fanouts.charge(groups);
  }
}

void Fanout::file(const routing::Destination& destination, mqtt::Qos published) {
  using enum routing::Destination::Kind;
  const bool is_at_most_once = published == mqtt::Qos::kAtMostOnce;
  if (destination.kind == kNode || (destination.kind == kNodeAtQos0 && is_at_most_once)) {
    add_node(NodeId(destination.number));
  } else if (destination.kind == kGroup && !is_at_most_once) {
    name_group(destination.number);
  } else if (destination.kind == kShard && !is_at_most_once) {
    add_shard(ShardId(static_cast<std::uint16_t>(destination.number)));
  } else if (destination.kind == kGroupAtNodes) {
    loose_groups_.push_back(destination.number);
  }
}

void Fanout::give_to_loose_groups(const mqtt::Publish& publish, const PublishSource& source,
                                  bool and_here) {
  const NodeId self = needs_.settings.shards.node;
  for (const std::uint64_t group : loose_groups_) {
    if (records::GroupList(named_).contains(records::GroupId(group))) {
      continue;  // The group gets the message from its shard.
    }
    const NodeId node = needs_.group_nodes.choose(group, self);
    if (node == self && and_here) {
      needs_.members.bring(group, publish, source.tenant, hash_of_publisher(source),
                           source.received);
    } else if (node != self && node != NodeId()) {
      needs_.shards.publish_to_group(
          publish, {.tenant = source.tenant, .publisher = full_hash_of_publisher(source)}, group,
          node);
    }
  }
}

void Fanout::add_node(NodeId node) {
  if (std::ranges::find(nodes_, node) == nodes_.end()) {
    nodes_.push_back(node);
  }
}

// Any shard may have subscribers that this front does not know. Such a subscriber may be in a
// shared group that another shard stores, so the publish also names all matching groups.
void Fanout::leave_it_to_all_shards() {
  shards_.clear();
  for (std::uint16_t shard = 0; shard < needs_.settings.shards.count; ++shard) {
    shards_.emplace_back(shard);
  }
  named_.clear();
  records::add_group(named_, records::kMatchingGroups);
}

void Fanout::name_group(std::uint64_t group) {
  // Groups beyond the limit get the message from their homes.
  if (records::GroupList(named_).size() < records::GroupList::kMax) {
    records::add_group(named_, records::GroupId(group));
    add_shard(GroupStorage::shard_of(group, needs_.settings));
  }
}

void Fanout::add_shard(ShardId shard) {
  if (std::ranges::find(shards_, shard) == shards_.end()) {
    shards_.push_back(shard);
  }
}

bool Fanout::hand_to_shards(const mqtt::Publish& publish, const mqtt::Publish* retained,
                            const PublishSource& source, bool is_fanned_out) {
  const ShardPublisher::Source from{.tenant = source.tenant,
                                    .publisher = full_hash_of_publisher(source),
                                    .shards = shards_,
                                    .retained = retained,
                                    .routed = source.received,
                                    .groups = records::GroupList(named_)};
  const std::uint32_t answers = needs_.shards.answers(publish, from);
  Connection* waits = answers == 0 || source.ticket.whom != FanoutTicket::For::kClient
                          ? nullptr
                          : needs_.connections.find(source.ticket.connection);
  // P-16: QoS 2 and retained messages are never acknowledged early, whatever the listener allows.
  const bool is_early =
      waits != nullptr && (waits->answered_early || planted(Mutant::kPubackBeforeCommit));
  if (is_early && publish.qos == mqtt::Qos::kAtLeastOnce && !publish.retain) {
    waits = nullptr;
  }
  std::uint64_t pending_ack = 0;
  if (waits != nullptr) {
    pending_ack = needs_.pending_acks.add(
        *waits, {.type = publish.qos == mqtt::Qos::kAtLeastOnce ? mqtt::PacketType::kPuback
                                                                : mqtt::PacketType::kPubrec,
                 .packet_id = source.ticket.packet_id,
                 .parts = answers + (is_fanned_out ? 0U : 1U),
                 .bytes = publish.topic.text().size() + publish.payload.size()});
    if (!is_fanned_out) {
      waits->pending_acks->fanout = pending_ack;
    }
  }
  needs_.shards.send(publish, from, pending_ack);
  return pending_ack != 0;
}

records::Destinations Fanout::destinations(const mqtt::Publish& publish,
                                           const PublishSource& source) {
  records::Destinations to;
  find_destinations(publish, source);
  to.nodes = nodes_;
  to.shards = shards_;
  to.groups = as_text(named_);
  if (publish.retain) {
    to.retained = needs_.shards.shard_of(source.tenant, publish.topic);
  }
  receivers_.find(needs_.index, needs_.sessions, source.tenant, publish.topic,
                  {source.publisher, source.publisher_hash, needs_.settings});
  const bool is_clustered = needs_.link.is_clustered();
  if (is_clustered && !publish.dup) {  // The groups may already have a resent message.
    give_to_loose_groups(publish, source, true);
  }
  bool is_wanted_here =
      needs_.retained.keeps_itself(publish) || !destinations_.empty() ||
      (!is_clustered && needs_.groups.want(receivers_.groups(), records::GroupList(named_)));
  Receiver receiver;
  while (!is_wanted_here && receivers_.next(receiver)) {
    is_wanted_here = !comes_from_shard(needs_.sessions.at(receiver.subscriber), publish.qos,
                                       receiver.bits.granted_qos());
  }
  if (is_wanted_here) {
    to.nodes.push_back(needs_.settings.shards.node);
  }
  return to;
}

bool Fanout::from_mail(const MailedPublish& mailed) {
  if (mailed.share) {
    needs_.members.take(mailed);
    return true;
  }
  const mqtt::Frame frame{.type = mqtt::PacketType::kPublish, .body = {}, .bytes = mailed.packet};
  const PublishSource source{.tenant = mailed.tenant,
                             .publisher_hash = mailed.publisher,
                             .frame = &frame,
                             .frame_version = mailed.version,
                             .received = mailed.received,
                             .published = mailed.published,
                             .ticket = {.whom = FanoutTicket::For::kMail},
                             .is_for_groups = mailed.is_for_groups};
  const bool done = !mailed.deliver || deliver_locally(mailed.publish, source, mailed.named);
  if (mailed.retain) {
    needs_.retained.set(mailed.tenant, mailed.publish, mailed.received);
  }
  return done;
}

bool Fanout::deliver_locally(const mqtt::Publish& publish, const PublishSource& source,
                             const records::GroupList& named) {
  receivers_.find(needs_.index, needs_.sessions, source.tenant, publish.topic,
                  {source.publisher, source.publisher_hash, needs_.settings, source.published});
  const bool groups_match = !receivers_.groups().empty();
  if (receivers_.size() == 0 && !groups_match) {
    return true;
  }
  constexpr std::size_t kMatchesADelivery = 16;
  needs_.long_fanouts.charge(receivers_.groups().size() + receivers_.matched() / kMatchesADelivery);
  layouts_.begin(publish, receivers_.size(), source.received);
  if (source.frame != nullptr) {
    layouts_.seed(*source.frame, source.frame_version);
  }
  if (groups_match && source.is_for_groups) {
    for (const routing::Subscriber group : receivers_.groups()) {
      needs_.groups.publish(group, hash_of_publisher(source), named, layouts_);
    }
  }
  if (needs_.long_fanouts.is_long(receivers_, publish.topic)) {
    needs_.long_fanouts.add(receivers_, layouts_.message(), source.ticket);
    return false;
  }
  Receiver receiver;
  while (receivers_.next(receiver)) {
    needs_.long_fanouts.deliver(receiver, layouts_);
  }
  return true;
}

std::uint64_t Fanout::full_hash_of_publisher(const PublishSource& source) const {
  return source.publisher == nullptr ? 0
                                     : client_hash(source.publisher->session.key, needs_.settings);
}

std::uint32_t Fanout::hash_of_publisher(const PublishSource& source) const {
  if (source.publisher == nullptr) {
    return source.publisher_hash;
  }
  if (needs_.settings.share_strategy != routing::ShareStrategy::kHashClient) {
    return 0;  // No other strategy uses the hash.
  }
  return static_cast<std::uint32_t>(full_hash_of_publisher(source));
}

void Fanout::hand_to_others(const mqtt::Publish& publish, const mqtt::Publish* retained,
                            const PublishSource& source, const records::GroupList& named) {
  const bool retain_elsewhere = retained != nullptr && needs_.retained.keeps_itself(publish) &&
                                !needs_.retained.is_home(source.tenant, publish.topic);
  if (destinations_.empty() && !retain_elsewhere) {
    return;
  }
  MailedPublish mailed{.tenant = source.tenant,
                       .publisher = hash_of_publisher(source),
                       .received = source.received,
                       .published = source.published,
                       .is_for_groups = source.is_for_groups,
                       .named = named,
                       .publish = publish};
  if (source.frame != nullptr) {
    mailed.packet = source.frame->bytes;
    mailed.version = source.frame_version;
  }
  const ThreadIndex home =
      retain_elsewhere ? needs_.retained.home(source.tenant, publish.topic) : ThreadIndex(0);
  bool home_served = false;
  for (const routing::Destination& destination : destinations_) {
    CHECK(destination.kind == routing::Destination::Kind::kIoThread);
    const auto to = ThreadIndex(static_cast<std::uint16_t>(destination.number));
    mailed.retain = retain_elsewhere && to == home && retained == &publish;
    home_served = home_served || mailed.retain;
    needs_.mailroom.publish(to, mailed);
  }
  if (!retain_elsewhere || home_served) {
    return;
  }
  mailed.deliver = false;
  mailed.retain = true;
  if (retained != &publish) {
    mailed.publish = *retained;
    mailed.packet = {};
  }
  needs_.mailroom.publish(home, mailed);
}

}  // namespace godwit::front
