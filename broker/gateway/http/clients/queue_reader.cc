#include "broker/gateway/http/clients/queue_reader.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "base/encoding/siphash.h"
#include "broker/client/messages/message_json.h"

namespace godwit::door {

void QueueReader::connected(const client::Connected& connected) {
  if (protocol().offer().maximum_qos == mqtt::Qos::kAtMostOnce ||
      protocol().offer().session_expiry_seconds == 0U) {
    return end({Problem::kNotOffered, "A queue needs QoS 1 and persistent sessions."});
  }
  // A queue that is created anew has the same packet ids again, but another session number.
  if (const front::SessionSlot* slot = context().port.at(index()).slot()) {
    session_hash_ =
        siphash({slot->in_shard->by.session.value(), 0}, as_bytes(protocol().client_id()));
  }
  is_new_ = !connected.session_present;
  DoorClient::connected(connected);
}

void QueueReader::serve(Connection& caller) {
  // The newer request wins, because the client of the older one may have gone unnoticed.
  if (served_ != nullptr) {
    served_->refuse({Problem::kQueueInUse});
  }
  served_ = &caller;
  ++request_;
  has_acknowledged_ = acknowledge();
  renew_subscriptions();
}

void QueueReader::renew_subscriptions() {
  is_granted_ = false;
  subscribe_or_end(served_->request().call.filters,
                   {.qos = mqtt::Qos::kAtLeastOnce,
                    .retain_as_published = true,
                    .retain_handling = mqtt::RetainHandling::kSendIfNew});
}

void QueueReader::granted() {
  if (served_ == nullptr) {
    return;
  }
  if (!has_acknowledged_ && acknowledge()) {  // A new connection has got the batch only now.
    has_acknowledged_ = true;
    return renew_subscriptions();
  }
  if (drop_expired()) {
    return renew_subscriptions();
  }
  is_granted_ = true;
  served_->wait_for(std::chrono::seconds(served_->request().call.wait_seconds));
}

void QueueReader::message(const mqtt::Publish& message) {
  // QoS 0 messages would be there or not, depending on whether this client is still connected.
  if (message.qos == mqtt::Qos::kAtLeastOnce) {
    held_.push_back(
        {message.packet_id, mqtt::MessageRef::make(message, now()), message.dup ? 0 : request_});
    budget_.hold(held_bytes_, held_bytes_ + held_.back().message->size_bytes());
  }
}

void QueueReader::go_on() {
  if (served_ != nullptr && is_granted_) {
    const Call& call = served_->request().call;
    if (!held_.empty() || call.wait_seconds == 0 || call.messages_max == 0) {
      answer();
    }
  }
  if (is_open() && callers.empty() && !held_.empty() && budget_.is_exceeded()) {
    disconnect();  // The session still has the messages.
  }
}

void QueueReader::time_out(Connection& caller) {
  if (is_granted_) {
    answer();
  } else {
    DoorClient::time_out(caller);
  }
}

void QueueReader::left(Connection& caller) {
  if (served_ == &caller) {
    served_ = nullptr;
  }
  DoorClient::left(caller);
}

bool QueueReader::acknowledge() {
  const std::string_view name = served_->request().call.ack;
  std::size_t count = 0;
  std::from_chars(name.begin(), name.end(), count);
  if (count == 0 || count > held_.size() || name != name_of_batch(count)) {
    return false;
  }
  for (; count > 0; --count) {
    acknowledge_first();
  }
  return true;
}

void QueueReader::acknowledge_first() {
  protocol().acknowledge(held_.front().packet_id, now());
  budget_.hold(held_bytes_, held_bytes_ - held_.front().message->size_bytes());
  held_.pop_front();
}

bool QueueReader::expire(Held& held) {
  if (!held.has_expired && held.awaited_by != request_ && held.message->expired(now())) {
    held.has_expired = true;
    context().port.dropped(index(), held.message->topic(), front::DropReason::kExpired);
  }
  return held.has_expired;
}

bool QueueReader::drop_expired() {
  const std::size_t before = held_.size();
  while (!held_.empty() && expire(held_.front())) {
    acknowledge_first();
  }
  return held_.size() < before;
}

std::string QueueReader::name_of_batch(std::size_t count) const {
  std::uint64_t hash = session_hash_;
  for (std::size_t at = 0; at < count; ++at) {
    const Held& one = held_[at];
    hash = siphash({hash, one.packet_id.value()}, as_bytes(one.message->topic().text()));
    hash = siphash({hash, one.packet_id.value()}, one.message->payload());
  }
  return fmt::format("{}-{:016x}", count, hash);
}

void QueueReader::answer() {
  std::size_t room = served_->request().call.messages_max;
  std::string messages;
  std::size_t count = 0;
  for (; count < held_.size() && room > 0 && messages.size() < Limits::kBatchBytes; ++count) {
    if (!expire(held_[count])) {
      messages += messages.empty() ? "" : ",";
      messages += client::message_json(mqtt::to_publish(*held_[count].message, now()));
      --room;
    }
  }
  served_->answer(
      {.body = fmt::format(R"({{"created":{},"acknowledged":{},"ack":"{}","messages":[{}]}})"
                           "\n",
                           std::exchange(is_new_, false), has_acknowledged_,
                           count == 0 ? "" : name_of_batch(count), messages)});
}

}  // namespace godwit::door
