#include "broker/client/client.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/client/connect_packet.h"
#include "broker/client/incoming.h"

namespace godwit::client {
namespace {

// An empty output buffer up to this size is kept for reuse.
constexpr std::size_t kKeptOutputMax = std::size_t{64} << 10U;

}  // namespace

std::string_view request_error_text(RequestError error) {
  switch (error) {
    case RequestError::kOffline:
      return "there is no connection";
    case RequestError::kWindowFull:
      return "too many messages are not acknowledged yet";
    case RequestError::kOutputFull:
      return "the network does not take more bytes yet";
    case RequestError::kTooManyRequests:
      return "too many requests are not answered yet";
    case RequestError::kTooLarge:
      return "it is larger than the broker takes";
    case RequestError::kQosNotSupported:
      return "the broker does not offer this QoS";
    case RequestError::kRetainNotSupported:
      return "the broker does not keep retained messages";
    case RequestError::kWildcardSubscriptionsNotSupported:
      return "the broker does not offer wildcards in topic filters";
    case RequestError::kSubscriptionIdentifiersNotSupported:
      return "the broker does not offer subscription identifiers";
    case RequestError::kSharedSubscriptionsNotSupported:
      return "the broker does not offer shared subscriptions";
  }
  return "unknown";
}

Client::Client(ClientSettings settings)
    : client_id_(settings.client_id),
      limits_(settings.limits),
      version_(settings.version),
      acknowledges_late_(settings.acknowledges_late),
      never_releases_(settings.never_releases),
      settings_(std::make_unique<ClientSettings>(std::move(settings))) {
  CHECK(check(*settings_).has_value());
}

void Client::connect(Instant now) {
  CHECK(!open() && settings_ != nullptr);
  output_.clear();
  output_begin_ = 0;
  unfinished_received_ = 0;
  const bool clean_start = settings_->clean_start && !is_resumable_;
  append_connect(*settings_, clean_start, output_);
  show_sent(0);
  state_ = AwaitingConnack{add_saturating(now, limits_.connack_timeout), clean_start};
}

void Client::show_sent(std::size_t begin) const {
  if (watcher_) {
    watcher_(mqtt::Sender::kClient, ByteView(output_).subspan(begin));
  }
}

void Client::end() {
  state_ = Ended{};
  requests_.clear();
  unacknowledged_.clear();
}

void Client::lost(ClientEvents& events) {
  if (!open()) {
    return;
  }
  end();
  output_.clear();
  output_begin_ = 0;
  events.disconnected({.by = EndedBy::kNetwork});
}

void Client::end_unanswering(std::string_view what, ClientEvents& events) {
  end();
  // The server does not respond, so sending more would only delay the close.
  output_.clear();
  output_begin_ = 0;
  events.disconnected({.by = EndedBy::kUnanswering, .text = what});
}

void Client::tick(Instant now, ClientEvents& events) {
  if (now < next_deadline()) {
    return;
  }
  if (std::holds_alternative<AwaitingConnack>(state_)) {
    return end_unanswering("no CONNACK in time", events);
  }
  Online& online = std::get<Online>(state_);
  if (now >= online.pingresp_due) {
    return end_unanswering("no PINGRESP in time", events);
  }
  online.pingresp_due = add_saturating(now, limits_.pingresp_timeout);
  send(mqtt::Pingreq{}, now);  // MQTT-3.1.2-20
}

Instant Client::next_deadline() const {
  if (const auto* awaiting = std::get_if<AwaitingConnack>(&state_)) {
    return awaiting->deadline;
  }
  const auto* online = std::get_if<Online>(&state_);
  if (online == nullptr) {
    return kNever;
  }
  // Only one PINGREQ is outstanding at a time. Other packets also keep the connection alive.
  if (online->pingresp_due != kNever || online->ping_after == Duration::zero()) {
    return online->pingresp_due;
  }
  return add_saturating(online->last_packet, online->ping_after);
}

void Client::sent(std::size_t count, Instant now) {
  DCHECK(count <= output().size());
  output_begin_ += count;
  if (auto* online = std::get_if<Online>(&state_); online != nullptr && count > 0) {
    if (online->pingresp_due != kNever) {
      // PINGREQ may be queued behind a long message that is still being sent.
      online->pingresp_due = add_saturating(now, limits_.pingresp_timeout);
    }
  }
  if (output_begin_ == output_.size()) {
    output_.clear();
    output_begin_ = 0;
    if (output_.capacity() > kKeptOutputMax) {
      Bytes().swap(output_);
    }
  } else if (output_begin_ > kKeptOutputMax && output_begin_ > output_.size() / 2) {
    // The output may never drain completely, and sent bytes must not pile up. On average, this
    // moves each byte at most once.
    output_.erase(output_.begin(), output_.begin() + static_cast<std::ptrdiff_t>(output_begin_));
    output_begin_ = 0;
  }
}

std::optional<RequestError> Client::refusal_of(const OutgoingMessage& message) const {
  if (!online()) {
    return RequestError::kOffline;
  }
  if (message.qos > offer_.maximum_qos) {
    return RequestError::kQosNotSupported;
  }
  if (message.retain && !offer_.retain_available) {
    return RequestError::kRetainNotSupported;
  }
  if (output().size() > limits_.output_bytes_max) {
    return RequestError::kOutputFull;
  }
  if (message.qos != mqtt::Qos::kAtMostOnce) {
    const std::size_t bytes_max = limits_.in_flight_bytes_max;
    const bool has_bytes =
        window_.bytes() == 0 || window_.bytes() + message.payload.size() <= bytes_max;
    if (!window_.has_room() || !has_bytes) {
      return RequestError::kWindowFull;
    }
  }
  return std::nullopt;
}

Result<mqtt::PacketId, RequestError> Client::publish(const OutgoingMessage& message, Instant now) {
  if (const auto refused = refusal_of(message)) {
    return fail(*refused);
  }
  mqtt::Publish packet;
  packet.topic = message.topic;
  packet.payload = message.payload;
  packet.properties = message.properties;
  packet.message_expiry_interval = message.message_expiry_interval;
  packet.qos = message.qos;
  packet.retain = message.retain;
  const std::size_t size = mqtt::encoded_size(packet, version_);
  if (size > offer_.maximum_packet_size) {
    return fail(RequestError::kTooLarge);
  }
  if (message.qos == mqtt::Qos::kAtMostOnce) {
    send(packet, now);
    return mqtt::kNoPacketId;
  }
  packet.packet_id = next_message_id();
  send(packet, now);
  const bool may_resend = is_resumable_ && settings_ != nullptr;
  window_.add(packet.packet_id, message.qos,
              may_resend ? ByteView(output_).last(size) : ByteView{});
  return packet.packet_id;
}

bool Client::awaits_answer(mqtt::PacketId id) const {
  return std::any_of(requests_.begin(), requests_.end(),
                     [id](const Request& request) { return request.packet_id == id; });
}

// MQTT-2.2.1-3: the id is not 0 and not in use by a message or a request.
mqtt::PacketId Client::next_message_id() {
  window_.make_room();
  mqtt::PacketId id;
  do {
    id = mqtt::PacketId(++last_id_);
  } while (!window_.is_free(id) || awaits_answer(id));
  return id;
}

mqtt::PacketId Client::next_request_id() {
  mqtt::PacketId id;
  do {
    id = mqtt::PacketId(++last_id_);
  } while (id == mqtt::kNoPacketId || window_.contains(id) || awaits_answer(id));
  return id;
}

std::optional<RequestError> Client::request_refusal() const {
  if (!online()) {
    return RequestError::kOffline;
  }
  if (requests_.size() >= limits_.requests_max) {
    return RequestError::kTooManyRequests;
  }
  return std::nullopt;
}

std::optional<RequestError> Client::refusal_of(std::span<const mqtt::FilterRequest> requests,
                                               std::uint32_t subscription_identifier) const {
  if (const auto refused = request_refusal()) {
    return refused;
  }
  if (subscription_identifier != 0 && !offer_.subscription_identifier_available) {
    return RequestError::kSubscriptionIdentifiersNotSupported;
  }
  for (const mqtt::FilterRequest& request : requests) {
    if (request.filter.has_wildcard() && !offer_.wildcard_subscription_available) {
      return RequestError::kWildcardSubscriptionsNotSupported;
    }
    if (request.filter.is_shared() && !offer_.shared_subscription_available) {
      return RequestError::kSharedSubscriptionsNotSupported;
    }
  }
  return std::nullopt;
}

template <class Packet>
Result<mqtt::PacketId, RequestError> Client::send_request(const Packet& packet, Request request,
                                                          Instant now) {
  const std::size_t before = output_.size();
  mqtt::encode(packet, version_, output_);
  if (output_.size() - before > offer_.maximum_packet_size) {
    output_.resize(before);
    return fail(RequestError::kTooLarge);
  }
  show_sent(before);
  std::get<Online>(state_).last_packet = now;
  requests_.push_back(request);
  return request.packet_id;
}

Result<mqtt::PacketId, RequestError> Client::subscribe(
    std::span<const mqtt::FilterRequest> requests, std::uint32_t subscription_identifier,
    Instant now, Bytes properties) {
  CHECK(!requests.empty());
  if (const auto refused = refusal_of(requests, subscription_identifier)) {
    return fail(*refused);
  }
  Bytes list;
  for (const mqtt::FilterRequest& request : requests) {
    mqtt::append_filter_request(request.filter.text(), request.options, list);
  }
  if (subscription_identifier != 0) {
    mqtt::PropertiesWriter(properties)
        .number(mqtt::PropertyId::kSubscriptionIdentifier, subscription_identifier);
  }
  mqtt::Subscribe packet;
  packet.packet_id = next_request_id();
  packet.properties = mqtt::PropertiesView::from_checked(properties);
  packet.requests = mqtt::FilterRequests(list, true);
  return send_request(packet, {packet.packet_id, mqtt::PacketType::kSubscribe, requests.size()},
                      now);
}

Result<mqtt::PacketId, RequestError> Client::unsubscribe(std::span<const mqtt::TopicFilter> filters,
                                                         Instant now) {
  CHECK(!filters.empty());
  if (const auto refused = request_refusal()) {
    return fail(*refused);
  }
  Bytes list;
  for (const mqtt::TopicFilter filter : filters) {
    mqtt::append_unsubscribe_filter(filter.text(), list);
  }
  mqtt::Unsubscribe packet;
  packet.packet_id = next_request_id();
  packet.requests = mqtt::FilterRequests(list, false);
  return send_request(packet, {packet.packet_id, mqtt::PacketType::kUnsubscribe, filters.size()},
                      now);
}

void Client::acknowledge(mqtt::PacketId id, Instant now, mqtt::ReasonCode reason) {
  auto* found = std::ranges::find_if(unacknowledged_, [id](const Unacknowledged& one) {
    return one.packet_id == id && !one.is_done;
  });
  if (found == unacknowledged_.end()) {
    return;
  }
  found->is_done = true;
  found->reason = reason;
  while (!unacknowledged_.empty() && unacknowledged_.front().is_done) {
    const Unacknowledged first = unacknowledged_.pop_front();
    send(mqtt::PublishAck{.packet_id = first.packet_id, .reason_code = first.reason}, now);
  }
}

void Client::acknowledge_at_once(mqtt::PacketId id, Instant now, mqtt::ReasonCode reason) {
  auto* found = std::ranges::find(unacknowledged_, id, &Unacknowledged::packet_id);
  if (found != unacknowledged_.end()) {
    unacknowledged_.erase(found);
    send(mqtt::PublishAck{.packet_id = id, .reason_code = reason}, now);
  }
}

void Client::disconnect(mqtt::ReasonCode reason) {
  if (online()) {
    const std::size_t before = output_.size();
    mqtt::encode(mqtt::Disconnect{.reason_code = reason, .properties = {}}, version_, output_);
    show_sent(before);
  }
  end();  // MQTT-3.14.4-1: no packet follows DISCONNECT.
}

}  // namespace godwit::client
