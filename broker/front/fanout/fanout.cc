#include "broker/front/fanout/fanout.h"

#include "base/check.h"

namespace godwit::front {

FanoutResult Fanout::distribute(const mqtt::Publish& publish, const PublishSource& source) {
  if (publish.retain && !source.is_in_shards && is_ordered(publish, needs_.settings.shards)) {
    needs_.forwarding.send_ordered(publish, source, destinations(publish, source));
    return {.done = true, .has_pending_ack = true};
  }
  records::GroupList named;
  const bool is_for_others =
      publish.retain || needs_.forwarding.may_have_destinations(source.received);
  if (is_for_others) {
    needs_.forwarding.find(publish, source);
    named = source.named != nullptr ? *source.named : needs_.forwarding.share_out(publish, source);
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
  return {.done = done,
          .has_pending_ack =
              !source.is_in_shards && needs_.forwarding.send(publish, retained, source, done)};
}

const mqtt::Publish* Fanout::to_retain(const mqtt::Publish& publish, const PublishSource& source) {
  if (source.is_in_shards || publish.payload.empty() ||
      (source.has_place && !needs_.retained.is_too_much_for_disk(publish) &&
       (publish.qos != mqtt::Qos::kAtMostOnce ||
        !needs_.forwarding.needs_full_shard(source.tenant, publish, source.received)))) {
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

[[gnu::noinline]] records::Destinations Fanout::destinations(const mqtt::Publish& publish,
                                                             const PublishSource& source) {
  needs_.forwarding.find(publish, source);
  receivers_.find(needs_.index, needs_.sessions, source.tenant, publish.topic,
                  {source.publisher, source.publisher_hash, needs_.settings});
  records::Destinations to = needs_.forwarding.leave_to_shard(publish, source);
  const bool is_clustered = needs_.settings.shards.is_clustered;
  bool is_wanted_here =
      needs_.retained.keeps_itself(publish) || !needs_.forwarding.threads().empty() ||
      (!is_clustered && needs_.groups.want(receivers_.groups(), needs_.forwarding.named()));
  Receiver receiver;
  while (!is_wanted_here && receivers_.next(receiver)) {
    is_wanted_here = !comes_from_shard(needs_.sessions.at(receiver.subscriber), publish.qos,
                                       receiver.bits.granted_qos());
  }
  if (is_wanted_here) {
    to.nodes.push_back(needs_.settings.shards.node);
  }
  // A will at QoS 0 waits in outboxes too, where no read looks for it.
  if (is_ordered(publish, needs_.settings.shards) ||
      (to.retained && needs_.settings.shards.has_versions &&
       publish.message_expiry_interval != 0U)) {
    to.is_versioned = needs_.settings.shards.has_versions;
    to.is_ordered = to.is_versioned || !to.shards.empty() || !to.nodes.empty();
  }
  return to;
}

[[gnu::flatten]] bool Fanout::from_mail(const MailedPublish& mailed) {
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
                             .is_in_shards = mailed.is_in_shards,
                             .is_for_groups = mailed.is_for_groups,
                             .has_expired = mailed.has_expired};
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
      needs_.groups.publish(
          group, {source.share_hash(needs_.settings), source.is_in_shards, source.has_expired},
          named, layouts_);
    }
  }
  if (source.has_expired) [[unlikely]] {
    // The record no longer has its QoS. Apart from wills, only QoS 1 and 2 wait in outboxes.
    mqtt::Publish queued = publish;
    queued.qos = mqtt::Qos::kAtLeastOnce;
    needs_.long_fanouts.drop_expired(receivers_, queued);
    return true;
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

[[gnu::noinline]] void Fanout::hand_to_others(const mqtt::Publish& publish,
                                              const mqtt::Publish* retained,
                                              const PublishSource& source,
                                              const records::GroupList& named) {
  const bool retain_elsewhere = retained != nullptr && needs_.retained.keeps_itself(publish) &&
                                !needs_.retained.is_home(source.tenant, publish.topic);
  if (needs_.forwarding.threads().empty() && !retain_elsewhere) {
    return;
  }
  MailedPublish mailed{.tenant = source.tenant,
                       .publisher = source.share_hash(needs_.settings),
                       .received = source.received,
                       .published = source.published,
                       .is_for_groups = source.is_for_groups,
                       .is_in_shards = source.is_in_shards,
                       .has_expired = source.has_expired,
                       .named = named,
                       .publish = publish};
  if (source.frame != nullptr) {
    mailed.packet = source.frame->bytes;
    mailed.version = source.frame_version;
  }
  const ThreadIndex home =
      retain_elsewhere ? needs_.retained.home(source.tenant, publish.topic) : ThreadIndex(0);
  bool home_served = false;
  for (const routing::Destination& destination : needs_.forwarding.threads()) {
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
