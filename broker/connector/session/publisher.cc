#include "broker/connector/session/publisher.h"

#include <algorithm>

namespace godwit::connector {

std::uint64_t Publisher::add(const mqtt::Publish& publish, Instant now) {
  bytes_ += waiting_.emplace_back(mqtt::MessageRef::make(publish, now))->size_bytes();
  return accepted_ + waiting_.size();
}

void Publisher::send(client::Client& client, Instant now) {
  if (retry_at_ != kNever) {
    if (now < retry_at_) {
      return;
    }
    if (!in_flight_.empty()) {
      retry_at_ = now + kPause;
      return;
    }
    retry_at_ = kNever;
    sent_ = accepted_;
  }
  const std::uint64_t last = accepted_ + (obstacle_.empty() ? waiting_.size() : 1);
  for (sent_ = std::max(sent_, accepted_); sent_ < last; sent_ = std::max(sent_ + 1, accepted_)) {
    const mqtt::MessageRef& message = waiting_.at(sent_ - accepted_);
    if (!message) {
      continue;
    }
    const auto id = client.publish({.topic = message->topic(),
                                    .payload = message->payload(),
                                    .properties = message->properties(),
                                    .message_expiry_interval = message->expiry_interval_seconds(),
                                    .qos = message->qos(),
                                    .retain = message->retain() && client.offer().retain_available},
                                   now);
    if (!id) {
      if (!client::is_passing(id.error())) {
        refused(client::request_error_text(id.error()), now);
      }
      return;
    }
    if (message->qos() == mqtt::Qos::kAtMostOnce) {
      finish(sent_ + 1);
    } else {
      in_flight_.emplace(id->value(), sent_ + 1);
    }
  }
}

void Publisher::answered(mqtt::PacketId id, mqtt::ReasonCode reason, Instant now) {
  const auto found = in_flight_.extract(id.value());
  if (!found) {
    return;
  }
  if (mqtt::is_error(reason)) {
    refused(mqtt::reason_code_name(reason), now);
    return;
  }
  finish(found.mapped());
}

void Publisher::abandon() {
  const std::uint64_t last = accepted_ + waiting_.size();
  *this = {};
  accepted_ = last;
}

void Publisher::finish(std::uint64_t number) {
  bytes_ -= std::exchange(waiting_.at(number - accepted_ - 1), {})->size_bytes();
  for (; !waiting_.empty() && !waiting_.front(); waiting_.pop_front()) {
    ++accepted_;
  }
  if (retry_at_ == kNever) {
    obstacle_.clear();
  }
}

void Publisher::refused(std::string_view why, Instant now) {
  obstacle_ = why;
  retry_at_ = now + kPause;
}

}  // namespace godwit::connector
