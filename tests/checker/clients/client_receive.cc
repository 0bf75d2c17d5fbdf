// Handles the packets that a client receives: answers, and the messages of its subscriptions.
#include <string_view>

#include "tests/checker/clients/client.h"

namespace godwit::checker {
namespace {

constexpr std::uint16_t kFirstSubscribeId = 60'001;

std::string filter_of(const Wish& wish) {
  const std::string group = "$share/check-" + std::to_string(wish.group) + "/";
  return (wish.group > 0 ? group : "") + text_of(wish.filter);
}

}  // namespace

bool Client::on_packet(const bench::Connection& connection, const bench::Frame& frame) {
  Line& line = line_of(connection);
  line.heard_ns = bench::now_ns();
  line.asked_ns = 0;
  const bench::PacketType type = frame.type();
  if (type == bench::PacketType::kPublish) {
    return on_publish(line, frame);
  }
  if (is_former(line) || line.stage == Stage::kLeaving) {
    return true;
  }
  bench::Ack ack;
  switch (type) {
    case bench::PacketType::kConnack:
      return on_connack(frame);
    case bench::PacketType::kSuback:
      return on_suback(frame);
    case bench::PacketType::kUnsuback:
      is_asking_ = false;
      subscribed_ = 0;
      note(What::kUnsubscribed, line, {.topic = wishes_[0].filter});
      return true;
    case bench::PacketType::kPuback:
    case bench::PacketType::kPubrec:
    case bench::PacketType::kPubcomp:
      outgoing_.on_answer(type, bench::parse_ack(frame, ack) ? ack : bench::Ack{}, way());
      return true;
    case bench::PacketType::kPubrel:
      if (bench::parse_ack(frame, ack)) {
        release(ack.packet_id);
        answer(bench::PacketType::kPubcomp, ack.packet_id);
      }
      return true;
    default:
      return true;  // PINGRESP, or a DISCONNECT after which the connection ends.
  }
}

void Client::release(std::uint16_t packet_id) {
  const auto held = unreleased_.find(packet_id);
  if (held == unreleased_.end()) {
    return;
  }
  if (held->second != current().number) {
    note(What::kReleased, current(), {.packet_id = packet_id});
  }
  unreleased_.erase(held);
}

void Client::answer(bench::PacketType type, std::uint16_t packet_id) {
  const std::uint64_t now = bench::now_ns();
  answers_.push_back({now + persona_.lazy_ms * kMillisecond, type, packet_id});
  send_answers(now);
}

void Client::send_answers(std::uint64_t now) {
  while (!answers_.empty() && answers_.front().due_ns <= now && !is_stuck()) {
    const Answer& answer = answers_.front();
    bench::append_ack(current().connection.output, answer.type, answer.packet_id);
    scene_.transport.mark_dirty(current().connection);
    answers_.pop_front();
  }
}

// A fickle client is unsubscribed half of the time. At the end it keeps its current state.
void Client::change_mind(std::uint64_t now) {
  if (!persona_.is_fickle || now < changes_mind_at_ns_ || (subscribed_ == 0 && is_asking_)) {
    return;
  }
  changes_mind_at_ns_ = now + scene_.some(kSecond);
  if (subscribed_ == 0) {
    subscribe();
  } else if (scene_.is_lively && !is_asking_) {
    is_asking_ = true;
    note(What::kUnsubscribing, current(), {.topic = wishes_[0].filter});
    bench::append_unsubscribe(current().connection.output, {.protocol = persona_.protocol,
                                                            .packet_id = kFirstSubscribeId,
                                                            .filter = filter_of(wishes_[0])});
    scene_.transport.mark_dirty(current().connection);
  }
}

void Client::subscribe() {
  if (subscribed_ == wishes_.size()) {
    has_arrived_ = true;
    return;
  }
  const Wish& wish = wishes_[subscribed_];
  is_asking_ = true;
  note(What::kSubscribing, current(), {.qos = wish.qos, .topic = wish.filter, .group = wish.group});
  const std::string filter = filter_of(wish);
  bench::append_subscribe(current().connection.output,
                          {.protocol = persona_.protocol,
                           .packet_id = static_cast<std::uint16_t>(kFirstSubscribeId + subscribed_),
                           .qos = wish.qos,
                           .filters = {&filter, 1}});
  scene_.transport.mark_dirty(current().connection);
}

// Each SUBSCRIBE has one filter, so the reason code is the last byte.
bool Client::on_suback(const bench::Frame& frame) {
  if (subscribed_ == wishes_.size() || frame.body.size() < 3) {
    return false;
  }
  const Wish& wish = wishes_[subscribed_++];
  is_asking_ = false;
  note(What::kSubscribed, current(),
       {.qos = wish.qos, .reason = frame.body.back(), .topic = wish.filter, .group = wish.group});
  subscribe();
  return true;
}

bool Client::on_publish(Line& line, const bench::Frame& frame) {
  bench::Publish publish;
  if (!bench::parse_publish(frame, persona_.protocol, publish)) {
    note(What::kForeign, line, {.reason = static_cast<std::uint8_t>(Damage::kNoStamp)});
    return false;
  }
  if (is_former(line)) {
    // A delivery on a former connection is recorded, but not acknowledged.
    delivered(line, publish);
    return true;
  }
  if (line.stage == Stage::kLeaving) {
    return true;
  }
  // MQTT-4.3.3-10: until PUBREL the packet id stands for the message that came first with it.
  const auto held = unreleased_.find(publish.packet_id);
  if (publish.qos < 2 || held == unreleased_.end()) {
    delivered(line, publish);
  } else if (held->second != line.number) {
    note(What::kHeld, line, {.packet_id = publish.packet_id, .duplicate = publish.duplicate});
  }
  if (publish.qos == 2) {
    unreleased_[publish.packet_id] = line.number;
  }
  if (publish.qos > 0) {
    answer(publish.qos == 1 ? bench::PacketType::kPuback : bench::PacketType::kPubrec,
           publish.packet_id);
  }
  return true;
}

void Client::delivered(const Line& line, const bench::Publish& publish) {
  const std::string_view topic(reinterpret_cast<const char*>(publish.topic.data()),
                               publish.topic.size());
  const std::optional<Topic> its = topic_of(topic);
  if (publish.payload.empty() && its && its->kind == TopicKind::kPassing) {
    return;  // This clears a retained message, and does not say who published it or when.
  }
  const auto [damage, stamp] = read_payload(publish.payload, topic, scene_.run);
  note(damage ? What::kForeign : What::kDelivered, line,
       {.qos = publish.qos,
        .reason = damage ? static_cast<std::uint8_t>(*damage) : std::uint8_t{0},
        .publisher = stamp.publisher,
        .sequence = stamp.sequence,
        .value = stamp.value,
        .topic = stamp.topic,
        .packet_id = publish.packet_id,
        .duplicate = publish.duplicate,
        .retain = publish.retain,
        .fence = stamp.fence,
        .former = is_former(line)});
  if (damage || is_former(line)) {
    return;
  }
  has_read_ = persona_.reads_kept;
  if (publish.retain) {
    found_.insert(stamp.topic);
  }
  for (const Wish& wish : wishes_) {
    if (wish.filter.covers(stamp.topic) && is_awaited(stamp.topic.kind, stamp.fence)) {
      const std::uint16_t receiver = wish.group > 0 ? wish.group : number_;
      scene_.debts.pay({receiver, stamp.publisher, stamp.sequence, stamp.topic.kind});
    }
  }
}

}  // namespace godwit::checker
