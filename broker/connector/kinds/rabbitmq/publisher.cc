#include "broker/connector/kinds/rabbitmq/publisher.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/encoding/plain_text.h"

namespace godwit::rabbitmq {

void Publisher::begin(FrameWriter& writer) {
  // The default exchange, which has no name, always exists and may not be declared.
  if (!definition_.exchange.empty()) {
    amqp_exchange_declare_t declare{};
    declare.exchange = bytes_of(definition_.exchange);
    declare.type = bytes_of("topic");
    declare.passive = 1;
    writer.method(AMQP_EXCHANGE_DECLARE_METHOD, declare);
  }
  writer.method(AMQP_CONFIRM_SELECT_METHOD, amqp_confirm_select_t{});
}

Outcome Publisher::on_method(const amqp_method_t& method) {
  switch (method.id) {
    case AMQP_CONFIRM_SELECT_OK_METHOD:
      is_ready_ = true;
      break;
    case AMQP_BASIC_ACK_METHOD: {
      const auto& ack = fields_of<amqp_basic_ack_t>(method);
      settle(ack.delivery_tag, ack.multiple != 0, true);
      break;
    }
    case AMQP_BASIC_NACK_METHOD: {
      const auto& nack = fields_of<amqp_basic_nack_t>(method);
      settle(nack.delivery_tag, nack.multiple != 0, false);
      fault_ = Fault{"RabbitMQ refused a message, because a queue is full or has failed"};
      returned_ = nullptr;
      break;
    }

    case AMQP_CONNECTION_BLOCKED_METHOD:
      is_blocked_ = true;
      port_.warn("RabbitMQ blocks publishers: " +
                 printable(text_of(fields_of<amqp_connection_blocked_t>(method).reason)));
      break;
    case AMQP_CONNECTION_UNBLOCKED_METHOD:
      is_blocked_ = false;
      owed_since_ = port_.now();
      break;
    default:
      break;
  }
  return {};
}

// A return has no delivery tag. The confirm that follows it must not find the message.
Outcome Publisher::on_header(ContentHeader header) {
  const auto returned = std::ranges::find_if(
      unconfirmed_, [&](const auto& entry) { return entry.second->id == header.message_id; });
  if (returned == unconfirmed_.end()) {
    return fail(Fault{"RabbitMQ returned a message that was not under way"});
  }
  const connector::Outgoing& message = *returned->second;
  unconfirmed_.erase(returned);
  const std::string why =
      fmt::format("the exchange '{}' has no binding for the routing key '{}'", definition_.exchange,
                  printable(with_separators_swapped(message.publish.topic.text())));
  if (message.sequence == 0) {
    port_.reject(message, why);  // QoS 0 is not queued, so a pause would not save it.
    port_.warn(why);
  } else if (!fault_) {
    fault_ = Fault{why, true};
    returned_ = &message;
  }
  return {};
}

void Publisher::settle(std::uint64_t tag, bool with_earlier, bool is_taken) {
  auto entry = with_earlier ? unconfirmed_.begin() : unconfirmed_.find(tag);
  while (entry != unconfirmed_.end() && entry->first <= tag) {
    if (is_taken) {
      port_.delivered(*entry->second);
    }
    entry = unconfirmed_.erase(entry);
    owed_since_ = port_.now();
  }
}

bool Publisher::survives(std::string_view reply) {
  const auto limit = size_limit_in(reply);
  if (!limit || *limit >= payload_bytes_max_) {
    return false;
  }
  payload_bytes_max_ = *limit;
  for (auto entry = unconfirmed_.rbegin(); entry != unconfirmed_.rend(); ++entry) {
    again_.push_front(entry->second);
  }
  unconfirmed_.clear();
  last_tag_ = 0;
  is_ready_ = false;
  return true;
}

void Publisher::settle_returned() {
  if (returned_ != nullptr && unconfirmed_.empty() &&
      port_.refused(*std::exchange(returned_, nullptr), {fault_->text}) !=
          connector::Sequel::kStop) {
    fault_.reset();
    again_.clear();
  }
}

bool Publisher::write(FrameWriter& writer) {
  settle_returned();
  if (!is_ready_ || is_blocked_ || is_leaving_ || fault_) {
    return false;
  }
  const connector::Outgoing* message = again_.empty() ? port_.next() : again_.front();
  if (message == nullptr) {
    return false;
  }
  if (!again_.empty()) {
    again_.pop_front();
  }
  if (message->publish.payload.size() > payload_bytes_max_) {
    port_.reject(*message, fmt::format("the payload is too large: RabbitMQ takes at most {} bytes",
                                       payload_bytes_max_));
    return true;
  }
  const auto written = write_message(writer, *message, definition_.exchange, port_.cluster_name());
  if (!written) {
    port_.reject(*message, written.error().text);
    return true;
  }
  if (unconfirmed_.empty()) {
    owed_since_ = port_.now();
  }
  unconfirmed_.emplace(++last_tag_, message);
  return true;
}

Outcome Publisher::check() {
  if (unconfirmed_.empty()) {
    return fault_ ? fail(*fault_) : Outcome();
  }
  // A new connection would be blocked too, and each would leave its copies behind.
  if (!is_blocked_ &&
      port_.now() - owed_since_ >= std::chrono::seconds(definition_.timeout_seconds)) {
    return fail(Fault{
        fmt::format("RabbitMQ gave no answer to a message for {} s", definition_.timeout_seconds)});
  }
  return {};
}

}  // namespace godwit::rabbitmq
