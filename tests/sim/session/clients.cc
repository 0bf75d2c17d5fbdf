#include "tests/sim/session/clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/records/message_record.h"
#include "tests/testkit/node_kit.h"

namespace godwit::shard_server {

using records::AckKind;
using records::Owned;

ShardId shard_of_topic(std::string_view topic) {
  return ShardId(static_cast<std::uint16_t>(static_cast<unsigned char>(topic.back()) % kShards));
}

void Client::request(ShardServer& server, records::Command command, std::optional<Token> token) {
  server.request({thread_, home_, token.value_or(Token(++tokens_)), std::move(command)});
}

// --- connections ---------------------------------------------------------------------------------

void Client::connect(ShardServer& server, bool with_will) {
  // This is a takeover. The will has no delay, so it is published (MQTT-3.1.4-3).
  if (owned_) {
    end_connection();
  }
  connecting_ = true;
  ++connections_;
  records::Open open{.client_id = name_,
                     .connection = connection_number(thread_, connections_),
                     .expiry_interval_seconds = UINT32_MAX,
                     .receive_maximum = 7,
                     .queue_messages_max = 1'000'000,
                     .queue_bytes_max = 1'000'000'000};
  next_will_.clear();
  if (with_will) {
    next_will_ = fmt::format("W{}:{}", thread_.value(), ++wills_);
    open.will = records::Will{make_record("t/w", next_will_, mqtt::Qos::kExactlyOnce), 0};
  }
  request(server, std::move(open));
}

void Client::subscribe(ShardServer& server) {
  subscribe_token_ = Token(++tokens_);
  request(server, records::Subscribe{*owned_, {{"t/#", {.qos = mqtt::Qos::kExactlyOnce}}}},
          subscribe_token_);
}

void Client::disconnect(ShardServer& server, bool orderly) {
  const Token token(++tokens_);
  request(server, records::Close{.by = *owned_, .keeps_will = !orderly}, token);
  if (orderly) {
    // The will's fate is unknown until the Close is answered, because a crash may come first.
    close_token_ = token;
    closing_will_ = std::exchange(will_, {});
    if (!closing_will_.empty()) {
      wills_unknown_.insert(closing_will_);
    }
  }
  end_connection();
}

// Ends the connection in any way other than DISCONNECT, so its will is due.
void Client::end_connection() {
  if (!will_.empty()) {
    wills_due_.insert(std::exchange(will_, {}));
  }
  owned_.reset();
  to_answer_.clear();
  published_.clear();
  taken_retained_.clear();
  subscribe_token_.reset();
}

void Client::lose_connection() {
  if (connecting_ && !next_will_.empty()) {
    wills_unknown_.insert(next_will_);
  }
  connecting_ = false;
  next_will_.clear();
  close_token_.reset();
  to_confirm_.clear();
  end_connection();
  connections_ = 0;
}

bool Client::confirm_end(ShardServer& server) {
  if (to_confirm_.empty()) {
    return false;
  }
  const shard::Fence fence = to_confirm_.front();
  to_confirm_.pop_front();
  request(server, records::Fenced{{fence.by.session, fence.by.epoch}, fence.former.epoch});
  // This Close of the former owner comes too late to have any effect (P-8).
  request(server,
          records::Close{.by = {fence.former.session, fence.former.epoch}, .keeps_will = true});
  return true;
}

// --- publishing ----------------------------------------------------------------------------------

void Client::publish(ShardServer& server, const std::string& payload, mqtt::Qos qos,
                     std::optional<Instant> deadline) {
  send(server, {.topic = "t/1", .payload = payload, .qos = qos, .deadline = deadline});
}

void Client::keep(ShardServer& server, const std::string& payload, mqtt::Qos qos) {
  Message message{.topic = fmt::format("t/kept/{}/{}", static_cast<int>(qos), thread_.value()),
                  .payload = payload,
                  .qos = qos};
  KeptTopic& topic = kept_[message.topic];
  topic.said.push_back(payload);
  message.kept_as = topic.said.size();
  send(server, std::move(message));
}

void Client::send(ShardServer& server, Message message) {
  if (message.qos == mqtt::Qos::kAtLeastOnce) {
    return send_qos1(server, std::move(message));
  }
  do {
    ++last_packet_id_;
  } while (last_packet_id_ == 0 || outgoing_.contains(last_packet_id_));
  const auto at = outgoing_.emplace(last_packet_id_, Outgoing{std::move(message)}).first;
  send_qos2(server, mqtt::PacketId(at->first), at->second);
}

std::string Client::record_of(const Message& message) const {
  std::optional<std::chrono::milliseconds> lifetime;
  if (message.deadline) {
    const Duration left = std::max(*message.deadline - around_.clock.now(), Duration(0));
    lifetime = std::chrono::duration_cast<std::chrono::milliseconds>(left);
  }
  return make_record(message.topic, message.payload, message.qos, lifetime);
}

void Client::send_qos1(ShardServer& server, Message message) {
  const std::string record = record_of(message);
  const auto waiting = std::make_shared<Waiting>(Waiting{std::move(message)});
  const auto publish_to = [&](ShardId shard, const std::string& bytes) {
    const Token token(++tokens_);
    ++waiting->shards;
    published_[token] = waiting;
    mail_publish(server, {thread_, shard, token, bytes});
  };
  if (!waiting->message.payload.empty()) {
    for (const ShardId shard : around_.routes.shards_of(waiting->message.topic)) {
      publish_to(shard, record);
    }
  }
  if (waiting->message.kept_as > 0) {
    publish_to(shard_of_topic(waiting->message.topic), records::to_retain(record));
  }
}

void Client::send_qos2(ShardServer& server, mqtt::PacketId packet_id, const Outgoing& outgoing) {
  if (outgoing.received) {
    request(server, records::Qos2Release{*owned_, packet_id});
    return;
  }
  const Message& message = outgoing.message;
  records::Destinations destinations;
  const bool is_over = message.deadline && *message.deadline < around_.clock.now();
  if (!message.payload.empty() && !is_over) {
    destinations.shards = around_.routes.shards_of(message.topic);
  }
  if (message.kept_as > 0) {
    destinations.retained = shard_of_topic(message.topic);
  }
  request(server,
          records::Qos2Receive{*owned_, packet_id, record_of(message), std::move(destinations)});
}

void Client::take_retained(ShardServer& server, const std::string& payload) {
  const Token token(++tokens_);
  taken_retained_[token] = payload;
  request(server,
          records::RetainedBatch{*owned_, "t/#",
                                 make_record("t/1", payload, mqtt::Qos::kExactlyOnce), true},
          token);
}

bool Client::acknowledge(ShardServer& server) {
  if (to_answer_.empty() || !owned_) {
    return false;
  }
  const ToAnswer answer = to_answer_.front();
  to_answer_.pop_front();
  request(server, records::Acks{*owned_, {{answer.kind, answer.packet_id}}});
  return true;
}

void Client::match(const WillToMatch& will, ShardServer& server) const {
  server.request(
      {thread_, will.shard, Token(0),
       records::WillFire{will.session, will.will, {.shards = around_.routes.shards_of("t/w")}}});
}

}  // namespace godwit::shard_server
