#include "broker/gateway/coap/clients/publisher.h"

#include <algorithm>
#include <utility>

#include "broker/gateway/coap/codec/content_format.h"

namespace godwit::coap {

void Publisher::serve(const std::shared_ptr<Context>& context, Ticket ticket,
                      const Request& request, mqtt::Qos qos) {
  const std::uint64_t key = ticket.device->publisher_key(request.client_name, ticket.login.get());
  const auto known = context->publishers.find(key);
  Publisher* publisher = known == context->publishers.end() ? nullptr : known->second;
  if (publisher != nullptr && ticket.login != nullptr) {
    publisher->end_if_login_is_old();
  }
  if (publisher == nullptr || !publisher->is_open()) {
    if (ticket.device->publishers() == Limits::kPublishers) {
      return ticket.refuse({Problem::kQuotaExceeded, "The device uses too many client names."});
    }
    const Login login(context, ticket, request.client_name);
    client::ClientSettings settings;
    settings.client_id = login.device_id();
    publisher = login.make<Publisher>(std::move(settings), key, ticket.device);
    if (publisher == nullptr) {
      return;
    }
  }
  Bytes properties;
  if (request.format) {
    mqtt::PropertiesWriter(properties)
        .text(mqtt::PropertyId::kContentType, content_type_of(*request.format));
  }
  mqtt::Publish message;
  message.topic = mqtt::TopicName::from_checked(request.topic);
  message.payload = request.payload;
  message.properties = mqtt::PropertiesView::from_checked(properties);
  message.message_expiry_interval = request.max_age_seconds;
  message.qos = qos;
  message.retain = request.kind != Request::kPublish;
  publisher->take(std::move(ticket), request.has_more_blocks() ? nullptr : &message);
}

Publisher::Publisher(Needs needs, std::shared_ptr<Context> context, std::uint64_t key,
                     std::shared_ptr<Device> maker)
    : DeviceClient(std::move(needs), std::move(context)), key_(key), maker_(std::move(maker)) {
  ++maker_->publishers();
  this->context().publishers[key] = this;
}

Publisher::~Publisher() {
  --maker_->publishers();
  context().budget.hold(held_bytes_, 0);
  auto& all = context().publishers;
  if (const auto found = all.find(key_); found != all.end() && found->second == this) {
    all.erase(found);
  }
}

// A busy publisher gets as long again to find a pause, so that no request fails.
void Publisher::end_if_login_is_old() {
  const Duration age = now() - logged_in_at_;
  const bool is_old =
      age >= gateway::Limits::kLogin || users_version_ != gateway_port().access_version();
  const bool is_idle = in_flight_.empty() && waiting_.empty() && protocol().output().empty();
  if (is_open() && is_old && (is_idle || age >= 2 * gateway::Limits::kLogin)) {
    end({Problem::kUnavailable});
  }
}

void Publisher::take(Ticket ticket, const mqtt::Publish* message) {
  wanted_until_ = now() + gateway::Limits::kIdleClient;
  if (is_online()) {
    return message == nullptr ? ticket.confirm() : publish(std::move(ticket), *message);
  }
  if (waiting_.size() == Limits::kRequests) {
    return ticket.refuse({Problem::kBusy});
  }
  mqtt::MessageRef copy =
      message == nullptr ? mqtt::MessageRef() : mqtt::MessageRef::make(*message, now());
  context().budget.hold(held_bytes_, held_bytes_ + (copy ? copy->size_bytes() : 0));
  waiting_.push_back({std::move(ticket), std::move(copy)});
}

void Publisher::publish(Ticket ticket, const mqtt::Publish& message) {
  const std::size_t bytes =
      message.topic.text().size() + message.properties.raw().size() + message.payload.size();
  if (const std::uint32_t seconds = gateway_port().charge(index(), bytes, now())) {
    go_on();
    return ticket.refuse(
        {Problem::kQuotaExceeded, "The client publishes faster than its rate.", seconds});
  }
  const auto id = protocol().publish({message.topic, message.payload, message.properties,
                                      message.message_expiry_interval, message.qos, message.retain},
                                     now());
  if (!id) {
    return ticket.refuse(problem_of(id.error()));
  }
  ticket.device->note_login();
  wake();
  go_on();
  if (*id == mqtt::kNoPacketId) {
    ticket.confirm();
  } else {
    in_flight_.push_back({std::move(ticket), *id});
  }
}

// A device may send a NON and close at once, so its message goes out even if nobody waits for it.
void Publisher::connected(const client::Connected& /*connected*/) {
  for (Waiting& one : std::exchange(waiting_, {})) {
    if (!one.message) {
      if (one.ticket.is_open()) {
        one.ticket.confirm();
      }
    } else if (one.ticket.is_open() || one.message->qos() == mqtt::Qos::kAtMostOnce) {
      mqtt::Publish message = mqtt::to_publish(*one.message, now());
      message.qos = one.message->qos();
      message.retain = one.message->retain();
      publish(std::move(one.ticket), message);
    }
  }
}

void Publisher::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  InFlight* found = std::ranges::find(in_flight_, id, &InFlight::id);
  CHECK(found != in_flight_.end());
  if (mqtt::is_error(reason)) {
    found->ticket.refuse(problem_of(reason));
  } else {
    found->ticket.confirm();
  }
  in_flight_.erase(found);
}

void Publisher::go_on() {
  if (waiting_.empty()) {
    context().budget.hold(held_bytes_, protocol().output().size());
  }
}

void Publisher::end(const Problem& problem) {
  disconnect();
  for (const InFlight& one : std::exchange(in_flight_, {})) {
    one.ticket.refuse(problem);
  }
  for (const Waiting& one : std::exchange(waiting_, {})) {
    one.ticket.refuse(problem);
  }
}

}  // namespace godwit::coap
