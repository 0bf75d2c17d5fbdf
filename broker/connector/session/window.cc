#include "broker/connector/session/window.h"

#include <fmt/format.h>

#include <algorithm>

namespace godwit::connector {

std::string with_prefix(std::string_view topic, std::string_view from, std::string_view to) {
  if (topic.starts_with(from) && (topic != from || !to.empty())) {
    topic.remove_prefix(from.size());
  }
  return std::string(to).append(topic);
}

void Window::add(const mqtt::Publish& publish, std::string_view name, mqtt::QueuePlace place,
                 Instant now) {
  const bool is_queued = place.sequence != 0;
  if (!is_queued && (qos0_messages_ >= kQos0MessagesMax || qos0_bytes_ >= kQos0BytesMax)) {
    tally_.qos0_dropped.increment();
    return;
  }
  const std::uint64_t ticket = first_ + held_.size();
  Held& held = held_.emplace_back();
  held.original = mqtt::MessageRef::make(publish, now);
  held.packet_id = publish.packet_id;
  // The time tells messages apart whose sequence comes twice, after a disk was rolled back.
  held.id =
      fmt::format("{}-{}-{}", name, place.time_milliseconds, is_queued ? place.sequence : ticket);
  held.view = {.id = held.id,
               .sequence = place.sequence,
               .time_milliseconds = place.time_milliseconds,
               .ticket = ticket};
  if (definition_.local_prefix != definition_.remote_prefix) {
    held.topic =
        with_prefix(publish.topic.text(), definition_.local_prefix, definition_.remote_prefix);
  }
  if (!is_queued) {
    ++qos0_messages_;
    qos0_bytes_ += held.original->size_bytes();
    return;
  }
  if (last_sequence_ != 0) {
    tally_.skipped.add(static_cast<std::int64_t>(place.sequence - last_sequence_ - 1));
  }
  last_sequence_ = place.sequence;
}

const Outgoing* Window::next(Instant now) {
  const std::uint64_t past = first_ + held_.size();
  next_ = std::max(next_, first_);
  while (next_ < past && at(next_).fate != Fate::kOpen) {
    ++next_;
  }
  if (next_ == past || !take_turn(now)) {
    return nullptr;
  }
  Held& held = at(next_++);
  mqtt::Publish& publish = held.view.publish;
  publish = mqtt::to_publish(*held.original, now);
  publish.qos = held.original->qos();
  publish.retain = held.original->retain();
  if (!held.topic.empty()) {
    publish.topic = mqtt::TopicName::from_checked(held.topic);
  }
  return &held.view;
}

bool Window::take_turn(Instant now) {
  constexpr Duration kBurst = std::chrono::milliseconds(20);  // It makes up for a late wake-up.
  if (definition_.messages_per_second_max == 0) {
    return true;
  }
  is_throttled_ = now < allowed_at_;
  if (!is_throttled_) {
    allowed_at_ = std::max(allowed_at_, now - kBurst) +
                  Duration(std::chrono::seconds(1)) / definition_.messages_per_second_max;
  }
  return !is_throttled_;
}

void Window::acknowledge(client::Client& client, Instant now) {
  for (; !held_.empty() && held_.front().fate >= Fate::kRejected; held_.pop_front(), ++first_) {
    const Held& held = held_.front();
    if (held.view.sequence == 0) {
      --qos0_messages_;
      qos0_bytes_ -= held.original->size_bytes();
    } else {
      client.acknowledge(held.packet_id, now,
                         held.fate == Fate::kDone ? mqtt::ReasonCode::kSuccess
                                                  : mqtt::ReasonCode::kUnspecifiedError);
    }
  }
}

void Window::rewind() {
  next_ = first_;
  for (Held& held : held_) {
    if (held.view.sequence == 0 && held.fate == Fate::kOpen) {
      held.fate = Fate::kDone;
      tally_.qos0_dropped.increment();
    }
  }
}

}  // namespace godwit::connector
