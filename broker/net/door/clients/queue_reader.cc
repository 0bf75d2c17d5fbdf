#include "broker/net/door/clients/queue_reader.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "base/encoding/siphash.h"
#include "broker/client/message_json.h"

namespace godwit::net {

void QueueReader::connected(const client::Connected& connected) {
  if (protocol().offer().maximum_qos == mqtt::Qos::kAtMostOnce ||
      protocol().offer().session_expiry_seconds == 0U) {
    return end({DoorProblem::kNotOffered, "A queue needs QoS 1 and persistent sessions."});
  }
  // A queue that is created anew has the same packet ids again, but another session number.
  if (const front::SessionSlot* slot = context().port.at(index()).slot()) {
    session_hash_ =
        siphash({slot->in_shard->by.session.value(), 0}, as_bytes(protocol().client_id()));
  }
  is_new_ = !connected.session_present;
  LocalClient::connected(connected);
}

void QueueReader::serve(DoorConnection& caller) {
  // The newer request wins, because the client of the older one may have gone unnoticed.
  if (served_ != nullptr) {
    served_->refuse({DoorProblem::kQueueInUse});
  }
  served_ = &caller;
  has_acknowledged_ = acknowledge();
  renew_subscriptions();
}

void QueueReader::renew_subscriptions() {
  is_granted_ = false;
  subscribe(served_->request().call.filters, {.qos = mqtt::Qos::kAtLeastOnce,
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
  is_granted_ = true;
  served_->wait_for(std::chrono::seconds(served_->request().call.wait_seconds));
}

void QueueReader::message(const mqtt::Publish& message) {
  // QoS 0 messages would be there or not, depending on whether this client is still connected.
  if (message.qos == mqtt::Qos::kAtLeastOnce) {
    held_.push_back({message.packet_id, mqtt::MessageRef::make(message, now())});
    context().hold(held_bytes_, held_bytes_ + held_.back().message->size_bytes());
  }
}

void QueueReader::go_on() {
  if (served_ != nullptr && is_granted_) {
    const DoorCall& call = served_->request().call;
    if (!held_.empty() || call.wait_seconds == 0 || call.messages_max == 0) {
      answer();
    }
  }
  if (is_open() && callers.empty() && !held_.empty() && context().is_over_budget()) {
    disconnect();  // The session still has the messages.
  }
}

void QueueReader::time_out(DoorConnection& caller) {
  if (is_granted_) {
    answer();
  } else {
    LocalClient::time_out(caller);
  }
}

void QueueReader::left(DoorConnection& caller) {
  if (served_ == &caller) {
    served_ = nullptr;
  }
  LocalClient::left(caller);
}

bool QueueReader::acknowledge() {
  const std::string_view name = served_->request().call.ack;
  std::size_t count = 0;
  std::from_chars(name.begin(), name.end(), count);
  if (count == 0 || count > held_.size() || name != name_of_batch(count)) {
    return false;
  }
  for (; count > 0; --count) {
    protocol().acknowledge(held_.front().packet_id, now());
    context().hold(held_bytes_, held_bytes_ - held_.front().message->size_bytes());
    held_.pop_front();
  }
  return true;
}

std::string QueueReader::name_of_batch(std::size_t count) const {
  std::uint64_t hash = session_hash_;
  for (std::size_t at = 0; at < count; ++at) {
    const auto& [packet_id, message] = held_[at];
    hash = siphash({hash, packet_id.value()}, as_bytes(message->topic().text()));
    hash = siphash({hash, packet_id.value()}, message->payload());
  }
  return fmt::format("{}-{:016x}", count, hash);
}

void QueueReader::answer() {
  const std::size_t count_max =
      std::min<std::size_t>(held_.size(), served_->request().call.messages_max);
  std::string messages;
  std::size_t count = 0;
  for (; count < count_max && messages.size() < DoorLimits::kBatchBytes; ++count) {
    messages += count == 0 ? "" : ",";
    messages += client::message_json(mqtt::to_publish(*held_[count].message, now()));
  }
  served_->answer(
      {.body = fmt::format(R"({{"created":{},"acknowledged":{},"ack":"{}","messages":[{}]}})"
                           "\n",
                           std::exchange(is_new_, false), has_acknowledged_,
                           count == 0 ? "" : name_of_batch(count), messages)});
}

}  // namespace godwit::net
