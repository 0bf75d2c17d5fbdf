#include "broker/connector/kinds/rabbitmq/consumer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding/plain_text.h"

namespace godwit::rabbitmq {

void Consumer::begin(FrameWriter& writer) {
  if (has_left()) {
    return;
  }
  // Quorum queues know no window for a whole channel, so each queue gets its share.
  amqp_basic_qos_t qos{};
  qos.prefetch_count = static_cast<std::uint16_t>(
      std::max<std::size_t>(1, definition_.in_flight_max / definition_.in.size()));
  writer.method(AMQP_BASIC_QOS_METHOD, qos);
  // A missing queue closes the channel before any other has handed out messages.
  for (const std::string& queue : definition_.in) {
    amqp_queue_declare_t declare{};
    declare.queue = bytes_of(queue);
    declare.passive = 1;
    writer.method(AMQP_QUEUE_DECLARE_METHOD, declare);
  }
  if (port_.is_trial()) {
    return;
  }
  stage_ = Stage::kConsuming;
  // An exclusive consumer would lock the next owner out until RabbitMQ misses the heartbeats.
  for (const std::string& queue : definition_.in) {
    amqp_basic_consume_t consume{};
    consume.queue = bytes_of(queue);
    consume.consumer_tag = consume.queue;
    writer.method(AMQP_BASIC_CONSUME_METHOD, consume);
  }
}

Outcome Consumer::on_method(const amqp_method_t& method) {
  if (method.id ==
      (port_.is_trial() ? AMQP_QUEUE_DECLARE_OK_METHOD : AMQP_BASIC_CONSUME_OK_METHOD)) {
    ++queues_found_;
  } else if (method.id == AMQP_BASIC_DELIVER_METHOD && !port_.is_trial()) {
    const auto& deliver = fields_of<amqp_basic_deliver_t>(method);
    has_delivery_ = true;
    tag_ = deliver.delivery_tag;
    topic_ = with_separators_swapped(
        text_of(deliver.routing_key.len > 0 ? deliver.routing_key : deliver.consumer_tag));
  } else if (method.id == AMQP_BASIC_CANCEL_METHOD) {
    const auto queue = text_of(fields_of<amqp_basic_cancel_t>(method).consumer_tag);
    fault_ = Fault{fmt::format("the queue '{}' was deleted or has failed", printable(queue))};
    leave();
  } else if (method.id == AMQP_BASIC_CANCEL_OK_METHOD) {
    ++queues_cancelled_;
  } else if (method.id == AMQP_CHANNEL_CLOSE_OK_METHOD && stage_ == Stage::kClosing) {
    stage_ = Stage::kLeft;
  }
  return {};
}

Outcome Consumer::on_header(ContentHeader header) {
  if (!has_delivery_) {
    return fail(Fault{"RabbitMQ sent a message that was not asked for"});
  }
  if (header.body_bytes > kBodyBytesMax) {
    fault_ = Fault{"a message has more than 128 MiB; remove it from its queue", true};
    is_skipping_ = true;
    leave();
  }
  if (is_skipping_) {
    has_delivery_ = false;
  } else if (header.body_bytes == 0) {
    take(header, {});
  } else {
    body_.reserve(header.body_bytes);
    header_ = std::move(header);
  }
  return {};
}

void Consumer::on_body(ByteView piece) {
  if (is_skipping_) {
    return;
  }
  append(body_, piece);
  if (body_.size() == header_->body_bytes) {
    take(*header_, std::exchange(body_, {}));
  }
}

void Consumer::take(const ContentHeader& header, ByteView body) {
  has_delivery_ = false;
  if (header.properties.is_from_this_cluster()) {
    if (!std::exchange(has_warned_of_own_, true)) {
      port_.warn(connector::kOwnMessageWarning);
    }
    if (taken_.empty()) {
      taken_.push_back({});
    }
    taken_.back().tag = tag_;
    return;
  }
  if (!header.properties.is_complete() && !std::exchange(has_warned_of_headers_, true)) {
    port_.warn(connector::kUnfitHeaderWarning);
  }
  const std::uint64_t number = port_.publish({.topic = topic_,
                                              .payload = body,
                                              .properties = header.properties.view(),
                                              .expiry_seconds = header.expiry_seconds});
  taken_.push_back({number, tag_});
}

bool Consumer::write(FrameWriter& writer) {
  amqp_basic_ack_t ack{.delivery_tag = 0, .multiple = 1};
  for (; !taken_.empty() && taken_.front().number <= port_.published(); taken_.pop_front()) {
    ack.delivery_tag = taken_.front().tag;
  }
  if (ack.delivery_tag == 0) {
    return write_farewell(writer);
  }
  writer.method(AMQP_BASIC_ACK_METHOD, ack);
  return true;
}

void Consumer::leave() {
  if (stage_ == Stage::kNew) {
    stage_ = Stage::kLeft;
  } else if (stage_ == Stage::kConsuming) {
    stage_ = Stage::kMustCancel;
  }
}

bool Consumer::write_farewell(FrameWriter& writer) {
  if (stage_ == Stage::kMustCancel) {
    for (const std::string& queue : definition_.in) {
      writer.method(AMQP_BASIC_CANCEL_METHOD, amqp_basic_cancel_t{bytes_of(queue), 0});
    }
    stage_ = Stage::kDraining;
    return true;
  }
  if (stage_ != Stage::kDraining || queues_cancelled_ < definition_.in.size() || has_delivery_ ||
      !taken_.empty()) {
    return false;
  }
  // The answer to this shows that RabbitMQ has read the acknowledgements.
  writer.method(AMQP_CHANNEL_CLOSE_METHOD,
                amqp_channel_close_t{AMQP_REPLY_SUCCESS, bytes_of(""), 0, 0});
  stage_ = Stage::kClosing;
  is_skipping_ = true;
  return true;
}

}  // namespace godwit::rabbitmq
