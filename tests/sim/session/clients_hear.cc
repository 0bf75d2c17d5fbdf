// Handles the answers and deliveries that clients receive.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "tests/sim/session/clients.h"

namespace godwit::shard_server {

using records::AckKind;

void Client::hear(const Answer& answer, ShardServer& server) {
  if (const auto* told = std::get_if<Told>(&answer)) {
    hear_event(told->event, server);
  } else if (const auto* delivered = std::get_if<Delivered>(&answer)) {
    hear_message(*delivered);
  } else if (const auto* will = std::get_if<WillToMatch>(&answer)) {
    match(*will, server);
  } else if (const auto* done = std::get_if<Done>(&answer)) {
    hear_done(done->token);
  }
}

void Client::hear_done(Token token) {
  if (token == subscribe_token_) {
    subscribed_ = true;
  }
  if (token == close_token_) {
    // The DISCONNECT was accepted, so its will must never be published.
    wills_unknown_.erase(closing_will_);
    close_token_.reset();
  }
  if (const auto taken = taken_retained_.find(token); taken != taken_retained_.end()) {
    promised_.insert(taken->second);
  }
  const auto found = published_.find(token);
  if (found != published_.end() && --found->second->shards == 0) {
    note_acknowledged(found->second->message);
  }
}

void Client::note_acknowledged(const Message& message) {
  if (!message.payload.empty() && !message.deadline) {
    acknowledged_.insert(message.payload);
  }
  if (message.kept_as > 0) {
    KeptTopic& topic = kept_[message.topic];
    topic.acknowledged = std::max(topic.acknowledged, message.kept_as);
  }
}

void Client::hear_event(const records::SessionEvent& event, ShardServer& server) {
  if (const auto* opened = std::get_if<shard::Opened>(&event)) {
    hear_opened(*opened, server);
  } else if (const auto* fence = std::get_if<shard::Fence>(&event)) {
    to_confirm_.push_back(*fence);
  } else if (owned_) {
    hear_session(event, server);
  }
}

void Client::hear_opened(const shard::Opened& opened, ShardServer& server) {
  if (opened.owner.connection != connection_number(thread_, connections_)) {
    return;
  }
  connecting_ = false;
  owned_ = records::Owned{opened.owner.session, opened.owner.epoch};
  will_ = std::exchange(next_will_, {});
  if (!to_confirm_.empty()) {
    complaint_ = name_ + " was let in while its former connection could act";
  }
  if (subscribed_ && (!opened.session_present || opened.subscriptions.size() != 1)) {
    complaint_ = name_ + " has lost its session";
  }
  // MQTT-4.4.0-1: unacknowledged packets are resent in their original order.
  for (const auto& [packet_id, outgoing] : outgoing_) {
    send_qos2(server, mqtt::PacketId(packet_id), outgoing);
  }
}

void Client::hear_session(const records::SessionEvent& event, ShardServer& server) {
  if (const auto* received = std::get_if<shard::Qos2Received>(&event)) {
    const auto found = outgoing_.find(received->packet_id.value());
    if (found != outgoing_.end()) {
      found->second.received = true;
      send_qos2(server, received->packet_id, found->second);
    }
  } else if (const auto* completed = std::get_if<shard::Qos2Completed>(&event)) {
    const auto found = outgoing_.find(completed->packet_id.value());
    if (found != outgoing_.end() && found->second.received) {
      note_acknowledged(found->second.message);
      outgoing_.erase(found);
    }
  } else if (const auto* pubrel = std::get_if<shard::SendPubrel>(&event)) {
    received_ids_.erase(pubrel->packet_id);
    to_answer_.push_back({AckKind::kPubcomp, pubrel->packet_id});
  } else if (std::holds_alternative<shard::WrongAck>(event)) {
    complaint_ = name_ + " is said to have acknowledged wrongly";
  }
}

void Client::hear_message(const Delivered& delivered) {
  const shard::Delivery& delivery = delivered.delivery;
  const std::string payload = payload_of(delivered.record);
  if (!owned_ || delivery.owner.epoch != owned_->epoch) {
    // The message is in flight, so it is resent even after it has expired (P-4).
    promised_.insert(payload);
    return;
  }
  if (delivery.qos == mqtt::Qos::kAtLeastOnce) {
    received_.push_back(payload);
    to_answer_.push_back({AckKind::kPuback, delivery.packet_id});
    return;
  }
  if (received_ids_.insert(delivery.packet_id).second) {
    received_.push_back(payload);
  } else if (!delivery.dup) {
    complaint_ = fmt::format("{} got id {} again without DUP", name_, delivery.packet_id.value());
  }
  to_answer_.push_back({AckKind::kPubrec, delivery.packet_id});
}

}  // namespace godwit::shard_server
