#include "broker/connector/kinds/rabbitmq/connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/encoding/plain_text.h"

namespace godwit::rabbitmq {
namespace {

constexpr std::string_view kProtocolHeader("AMQP\0\0\x09\x01", 8);
// RabbitMQ frees the messages of a vanished owner after two or three times this.
constexpr std::uint32_t kHeartbeatSecondsMax = 10;
constexpr std::size_t kOutputPauseBytes = std::size_t{256} << 10U;

Fault refusal(std::uint16_t code, amqp_bytes_t reply) {
  // A queue whose node is down is "not found" too, but comes back by itself.
  const bool is_missing = text_of(reply).starts_with("NOT_FOUND - no ");
  return {fmt::format("RabbitMQ says {} {}", code, printable(text_of(reply))),
          is_missing || code == AMQP_ACCESS_REFUSED || code == AMQP_NOT_ALLOWED};
}

Outcome malformed() { return fail(Fault{"the server sent a malformed or unexpected frame"}); }

amqp_table_entry_t capability(std::string_view name) {
  return {bytes_of(name), {AMQP_FIELD_KIND_BOOLEAN, {.boolean = 1}}};
}

}  // namespace

Connection::Connection(net::OwnedSocket socket, const Login& login, Direction& direction,
                       const connector::Port& port)
    : login_(login),
      direction_(direction),
      port_(port),
      wire_(std::move(socket), login.tls),
      writer_(wire_.output()),
      heartbeat_seconds_(static_cast<std::uint16_t>(
          std::clamp(login.timeout_seconds / 2, 1U, kHeartbeatSecondsMax))),
      opening_since_(port.now()),
      heard_(opening_since_),
      heartbeat_due_(opening_since_) {
  append(wire_.output(), as_bytes(kProtocolHeader));
}

Connection::~Connection() {
  if (is_tuned_) {
    writer_.method(AMQP_CONNECTION_CLOSE_METHOD,
                   amqp_connection_close_t{AMQP_REPLY_SUCCESS, bytes_of(""), 0, 0});
  }
  wire_.flush();
}

Outcome Connection::turn() {
  if (auto outcome = read(); !outcome) {
    return outcome;
  }
  write();
  const auto limit = std::chrono::seconds(std::max(login_.timeout_seconds, 2U));
  if (port_.now() - (direction_.is_ready() ? heard_ : opening_since_) >= limit) {
    return fail(Fault{fmt::format("RabbitMQ gave no answer for {} s", limit.count())});
  }
  return direction_.check();
}

Outcome Connection::read() {
  bool has_read = false;  // One read a turn gives the broker's side its share.
  while (direction_.has_room()) {
    const auto frame = first_frame(wire_.input());
    if (!frame) {
      return fail(Fault{frame.error().text, true});
    }
    if (*frame) {
      wire_.consume((*frame)->payload.size() + kFrameOverheadBytes);
      if (auto outcome = on_frame(**frame); !outcome) {
        return outcome;
      }
    } else if (std::exchange(has_read, true)) {
      return {};
    } else if (const auto came = wire_.read(); !came) {
      return fail(came.error());
    } else if (*came) {
      heard_ = port_.now();
    }
  }
  // The silence is ours.
  heard_ = port_.now();
  opening_since_ = heard_;
  return {};
}

void Connection::write() {
  bool wants_more = next_step_ == 0;
  while (wants_more && wire_.output_bytes() < kOutputPauseBytes) {
    wants_more = direction_.write(writer_);
  }
  if (const Instant now = port_.now(); now >= heartbeat_due_) {
    heartbeat_due_ = now + Duration(std::chrono::seconds(heartbeat_seconds_)) / 2;
    if (is_tuned_ && wire_.output_bytes() == 0) {
      writer_.heartbeat();
    }
  }
  wire_.flush();
  has_more_ = wants_more && wire_.output_bytes() == 0;
}

Outcome Connection::on_frame(Frame frame) {
  if (frame.type == AMQP_FRAME_HEARTBEAT) {
    return {};
  }
  if (frame.type == AMQP_FRAME_METHOD) {
    const auto method = methods_.read(frame.payload);
    const bool fits =
        method && (next_frame_ == frame.type || method->id >> 16U == AMQP_CONNECTION_CLASS);
    return fits ? on_method(*method) : malformed();
  }
  if (frame.type != next_frame_) {
    return malformed();
  }
  if (frame.type == AMQP_FRAME_HEADER) {
    auto header = read_content_header(frame.payload, port_.cluster_name());
    if (!header) {
      return malformed();
    }
    body_bytes_left_ = header->body_bytes;
    next_frame_ = body_bytes_left_ > 0 ? AMQP_FRAME_BODY : AMQP_FRAME_METHOD;
    return direction_.on_header(std::move(*header));
  }
  if (frame.payload.size() > body_bytes_left_) {
    return malformed();
  }
  body_bytes_left_ -= frame.payload.size();
  next_frame_ = body_bytes_left_ > 0 ? AMQP_FRAME_BODY : AMQP_FRAME_METHOD;
  direction_.on_body(frame.payload);
  return {};
}

Outcome Connection::on_method(const amqp_method_t& method) {
  if (method.id == AMQP_CONNECTION_CLOSE_METHOD) {
    writer_.method(AMQP_CONNECTION_CLOSE_OK_METHOD, amqp_connection_close_ok_t{});
    is_tuned_ = false;
    const auto& close = fields_of<amqp_connection_close_t>(method);
    return fail(refusal(close.reply_code, close.reply_text));
  }
  if (method.id == AMQP_CHANNEL_CLOSE_METHOD) {
    writer_.method(AMQP_CHANNEL_CLOSE_OK_METHOD, amqp_channel_close_ok_t{});
    const auto& close = fields_of<amqp_channel_close_t>(method);
    if (!direction_.survives(text_of(close.reply_text))) {
      return fail(refusal(close.reply_code, close.reply_text));
    }
    open_channel();
    return {};
  }
  if (next_step_ != 0 && method.id == next_step_) {
    continue_opening(method);
    return {};
  }
  if (next_step_ != 0 && method.id >> 16U != AMQP_CONNECTION_CLASS) {
    return malformed();
  }
  if (method.id == AMQP_BASIC_DELIVER_METHOD || method.id == AMQP_BASIC_RETURN_METHOD) {
    next_frame_ = AMQP_FRAME_HEADER;
  }
  return direction_.on_method(method);
}

void Connection::continue_opening(const amqp_method_t& method) {
  switch (method.id) {
    case AMQP_CONNECTION_START_METHOD:
      return log_in();
    case AMQP_CONNECTION_TUNE_METHOD: {
      const std::uint32_t frame_bytes =
          writer_.agree_frame_bytes(fields_of<amqp_connection_tune_t>(method).frame_max);
      writer_.method(AMQP_CONNECTION_TUNE_OK_METHOD,
                     amqp_connection_tune_ok_t{1, frame_bytes, heartbeat_seconds_});
      writer_.method(AMQP_CONNECTION_OPEN_METHOD,
                     amqp_connection_open_t{bytes_of(login_.virtual_host), bytes_of(""), 0});
      is_tuned_ = true;
      next_step_ = AMQP_CONNECTION_OPEN_OK_METHOD;
      return;
    }
    case AMQP_CONNECTION_OPEN_OK_METHOD:
      return open_channel();
    default:
      next_step_ = 0;
      direction_.begin(writer_);
  }
}

void Connection::log_in() {
  // Without these, RabbitMQ is silent about a wrong login, an alarm and a deleted queue.
  amqp_table_entry_t capabilities[] = {capability("authentication_failure_close"),
                                       capability("connection.blocked"),
                                       capability("consumer_cancel_notify")};
  const amqp_table_t table{static_cast<int>(std::size(capabilities)), capabilities};
  amqp_table_entry_t about[] = {
      text_entry("product", "Godwit"),
      text_entry("connection_name", login_.name),
      {bytes_of("capabilities"), {AMQP_FIELD_KIND_TABLE, {.table = table}}}};
  writer_.method(AMQP_CONNECTION_START_OK_METHOD,
                 amqp_connection_start_ok_t{{static_cast<int>(std::size(about)), about},
                                            bytes_of(login_.mechanism),
                                            bytes_of(login_.response),
                                            bytes_of("en_US")});
  next_step_ = AMQP_CONNECTION_TUNE_METHOD;
}

void Connection::open_channel() {
  writer_.method(AMQP_CHANNEL_OPEN_METHOD, amqp_channel_open_t{bytes_of("")});
  next_step_ = AMQP_CHANNEL_OPEN_OK_METHOD;
  opening_since_ = port_.now();
}

}  // namespace godwit::rabbitmq
