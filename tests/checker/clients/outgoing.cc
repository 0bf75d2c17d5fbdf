#include "tests/checker/clients/outgoing.h"

#include <algorithm>

namespace godwit::checker {
namespace {

bool matches(const Wish& wish, const Stamp& stamp) {
  return wish.qos > 0 && wish.filter.covers(stamp.topic);
}

}  // namespace

void Outgoing::publish(const Outlet& outlet, bool fence, const Way& way) {
  Open publish;
  publish.stamp = {.run = scene_.run,
                   .sent_ns = bench::now_ns(),
                   .sequence = ++sequence_,
                   .value = ++values_[{outlet.topic, outlet.qos}],
                   .publisher = client_,
                   .topic = outlet.topic,
                   .qos = outlet.qos,
                   .retain = is_retained(outlet.topic.kind),
                   .fence = fence};
  publish.clears =
      !fence && outlet.topic.kind == TopicKind::kPassing && publish.stamp.value % 2 == 0;
  publish.packet_id = outlet.qos > 0 ? free_packet_id() : std::uint16_t{0};
  note(What::kPublishing, publish, 0, way);
  send(publish, false, way);
  if (outlet.qos > 0) {
    open_.push_back(publish);
  }
}

void Outgoing::repeat_all(const Way& way) {
  for (const Open& publish : open_) {
    if (publish.received) {
      bench::append_ack(way.to.output, bench::PacketType::kPubrel, publish.packet_id);
      scene_.transport.mark_dirty(way.to);
    } else {
      note(What::kRepeating, publish, 0, way);
      send(publish, true, way);
    }
  }
}

void Outgoing::on_answer(bench::PacketType type, const bench::Ack& ack, const Way& way) {
  const auto found = std::ranges::find(open_, ack.packet_id, &Open::packet_id);
  if (found == open_.end()) {
    return;
  }
  if (type == bench::PacketType::kPubrec && ack.reason < kFirstError) {
    found->received = true;
    note(What::kReceived, *found, ack.reason, way);
    bench::append_ack(way.to.output, bench::PacketType::kPubrel, ack.packet_id);
    scene_.transport.mark_dirty(way.to);
    return;
  }
  // A PUBCOMP that does not know the id (0x92) answers a PUBREL that was sent twice.
  const std::uint8_t reason = type == bench::PacketType::kPubcomp ? std::uint8_t{0} : ack.reason;
  note(What::kAnswered, *found, reason, way);
  if (reason < kFirstError) {
    settled(found->stamp);
  }
  open_.erase(found);
}

std::uint16_t Outgoing::free_packet_id() {
  do {
    last_packet_id_ = static_cast<std::uint16_t>(last_packet_id_ % kPacketIdMax + 1);
  } while (std::ranges::find(open_, last_packet_id_, &Open::packet_id) != open_.end());
  return last_packet_id_;
}

void Outgoing::send(const Open& publish, bool again, const Way& way) {
  const std::string topic = text_of(publish.stamp.topic);
  std::uint8_t* payload = bench::append_publish(
      way.to.output,
      {.protocol = way.protocol,
       .qos = publish.stamp.qos,
       .duplicate = again,
       .retain = publish.stamp.retain,
       .packet_id = publish.packet_id,
       .topic = topic,
       .payload_bytes = publish.clears ? 0 : payload_bytes(publish.stamp),
       .expiry_seconds = publish.stamp.topic.kind == TopicKind::kBrief ? kBriefSeconds : 0});
  if (!publish.clears) {
    write_payload(payload, publish.stamp);
  }
  scene_.transport.mark_dirty(way.to);
}

void Outgoing::note(What what, const Open& publish, std::uint8_t reason, const Way& way) {
  scene_.note({.what = what,
               .qos = publish.stamp.qos,
               .reason = reason,
               .node = way.node,
               .client = client_,
               .publisher = client_,
               .connection = way.connection,
               .sequence = publish.stamp.sequence,
               .value = publish.stamp.value,
               .topic = publish.stamp.topic,
               .packet_id = publish.packet_id,
               .retain = publish.stamp.retain,
               .fence = publish.stamp.fence,
               .clears = publish.clears});
}

// Records which receivers must get the message before the run may end.
void Outgoing::settled(const Stamp& stamp) {
  if (!is_awaited(stamp.topic.kind, stamp.fence)) {
    return;
  }
  std::uint16_t groups = 0;  // One bit for each group that the message is owed to.
  for (std::uint32_t client = 0; client < scene_.plan.clients.size(); ++client) {
    for (const Wish& wish : scene_.plan.clients[client].wishes) {
      const bool is_first = (groups >> wish.group & 1) == 0 || wish.group == 0;
      if (matches(wish, stamp) && is_first) {
        groups = static_cast<std::uint16_t>(groups | 1 << wish.group);
        const std::uint32_t receiver = wish.group > 0 ? wish.group : client;
        scene_.debts.owe({receiver, client_, stamp.sequence, stamp.topic.kind});
      }
    }
  }
}

}  // namespace godwit::checker
