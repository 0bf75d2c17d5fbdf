#include "broker/connector/kinds/rabbitmq/consumer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding/plain_text.h"
#include "base/os/clocks.h"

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
  stage_ = port_.is_trial() ? stage_ : Stage::kWaiting;
}

// Only the refusal of its argument shows that a queue is no stream, and that closes the channel. So
// those that may be streams come first, before any other has handed out messages.
void Consumer::consume(FrameWriter& writer) {
  stage_ = Stage::kConsuming;
  since_seconds_ = os::SystemWallClock().milliseconds_since_1970() / 1000;
  queues_ = definition_.in;
  std::stable_partition(queues_.begin(), queues_.end(), [&](const std::string& queue) {
    return places_.argument_for(queue).has_value();
  });
  // An exclusive consumer would lock the next owner out until RabbitMQ misses the heartbeats.
  for (const std::string& queue : queues_) {
    amqp_basic_consume_t request{};
    request.queue = bytes_of(queue);
    request.consumer_tag = request.queue;
    amqp_table_entry_t argument{bytes_of(kStreamOffset), {}};
    if (const auto place = places_.argument_for(queue)) {
      argument.value = *place;
      request.arguments = {1, &argument};
    }
    writer.method(AMQP_BASIC_CONSUME_METHOD, request);
  }
}

bool Consumer::survives(std::string_view reply) {
  if (stage_ != Stage::kConsuming || queues_consumed_ >= queues_.size() ||
      !reply.starts_with("PRECONDITION_FAILED - invalid arg 'x-stream-offset'") ||
      !places_.argument_for(queues_[queues_consumed_])) {
    return false;
  }
  places_.is_no_stream(queues_[queues_consumed_]);
  stage_ = Stage::kNew;
  queues_found_ = 0;
  queues_consumed_ = 0;
  taken_.clear();
  return true;
}

Outcome Consumer::check() {
  const std::size_t all = definition_.in.size();
  const bool has_begun = queues_consumed_ >= all && port_.bookmarks().are_stored();
  is_ready_ = is_ready_ || has_begun ||
              (queues_found_ >= all && (port_.is_trial() || stage_ == Stage::kWaiting));
  return fault_ && has_left() ? fail(*fault_) : Outcome();
}

Outcome Consumer::on_method(const amqp_method_t& method) {
  if (method.id == AMQP_QUEUE_DECLARE_OK_METHOD) {
    ++queues_found_;
  } else if (method.id == AMQP_BASIC_CONSUME_OK_METHOD && queues_consumed_ < queues_.size()) {
    if (const std::string& queue = queues_[queues_consumed_];
        places_.argument_for(queue) && !places_.note_host(queue)) {
      port_.warn("the stream " + queue +
                 " goes on at the offset that was read at another host; for a new stream, remove "
                 "the connector and define it anew");
    }
    places_.has_begun(queues_[queues_consumed_++], since_seconds_);
  } else if (method.id == AMQP_BASIC_DELIVER_METHOD && !port_.is_trial()) {
    const auto& deliver = fields_of<amqp_basic_deliver_t>(method);
    has_delivery_ = true;
    tag_ = deliver.delivery_tag;
    queue_ = text_of(deliver.consumer_tag);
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
  if (!header.properties.is_from_this_cluster()) {
    if (!header.properties.is_complete() && !std::exchange(has_warned_of_headers_, true)) {
      port_.warn(connector::kUnfitHeaderWarning);
    }
    last_number_ = port_.publish({.topic = topic_,
                                  .payload = body,
                                  .properties = header.properties.view(),
                                  .expiry_seconds = header.expiry_seconds});
  } else if (!std::exchange(has_warned_of_own_, true)) {
    port_.warn(connector::kOwnMessageWarning);
  }
  const bool is_of_stream = header.stream_offset && std::ranges::count(queues_, queue_) > 0;
  taken_.push_back(
      {last_number_, tag_, is_of_stream ? queue_ : "", header.stream_offset.value_or(0)});
}

bool Consumer::write(FrameWriter& writer) {
  // A quorum queue counts each delivery of a message against its limit. So nothing is fetched while
  // this broker has not even taken what an earlier attempt has fetched.
  if (stage_ == Stage::kWaiting && !port_.has_earlier_incoming()) {
    consume(writer);
    return true;
  }
  amqp_basic_ack_t ack{.delivery_tag = 0, .multiple = 1};
  for (; !taken_.empty() && taken_.front().number <= port_.published(); taken_.pop_front()) {
    const Taken& safe = taken_.front();
    ack.delivery_tag = safe.tag;
    if (!safe.queue.empty() && !places_.has_read(safe.queue, safe.offset)) {
      port_.warn(fmt::format("the stream '{}' has begun anew, and its first messages may be missed",
                             printable(safe.queue)));
    }
  }
  if (ack.delivery_tag == 0) {
    return write_farewell(writer);
  }
  writer.method(AMQP_BASIC_ACK_METHOD, ack);
  return true;
}

void Consumer::leave() {
  if (stage_ == Stage::kNew || stage_ == Stage::kWaiting) {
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
