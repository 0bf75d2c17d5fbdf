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
  if (publisher == nullptr || !publisher->is_open()) {
    if (ticket.device->publishers() >= Limits::kPublishers) {
      return ticket.refuse({Problem::kQuotaExceeded, "The device uses too many client names."});
    }
    publisher =
        log_in(Login(context, ticket, request.client_name), ticket, key, request.client_name);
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

Publisher* Publisher::log_in(const Login& login, const Ticket& ticket, std::uint64_t key,
                             std::string_view client_name) {
  client::ClientSettings settings;
  settings.client_id = login.device_id();
  return login.make<Publisher>(std::move(settings), key, ticket.device, client_name);
}

Publisher::Publisher(Needs needs, std::shared_ptr<Context> context, std::uint64_t key,
                     std::shared_ptr<Device> maker, std::string_view client_name)
    : DeviceClient(std::move(needs), std::move(context)),
      key_(key),
      maker_(std::move(maker)),
      client_name_(client_name) {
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

// The new login has the same client id, so it must wait until the earlier requests are answered.
void Publisher::hand_over_if_idle() {
  if (!is_online() || waiting_.empty() || !in_flight_.empty() || !protocol().output().empty()) {
    return;
  }
  disconnect();
  const Ticket& first = waiting_.front().ticket;
  if (Publisher* next = log_in(Login(shared_context(), first, client_name_, *facts_of_first_),
                               first, key_, client_name_)) {
    next->wanted_until_ = wanted_until_;
    next->waiting_.swap(waiting_);
    std::swap(next->held_bytes_, held_bytes_);
  }
  for (const Waiting& one : std::exchange(waiting_, {})) {
    one.ticket.refuse({Problem::kUnavailable});
  }
}

void Publisher::take(Ticket ticket, const mqtt::Publish* message) {
  wanted_until_ = now() + gateway::Limits::kIdleClient;
  // A name from the handshake needs no new login, and an anonymous device only after a change.
  const bool is_proven = !gateway_port().at(index()).certificate_name().empty();
  if (is_online() &&
      (ticket.login != nullptr ? has_fresh_login() : is_proven || !has_access_changed())) {
    return message == nullptr ? ticket.confirm() : publish(std::move(ticket), *message);
  }
  if (waiting_.size() == Limits::kRequests) {
    return ticket.refuse({Problem::kBusy});
  }
  mqtt::MessageRef copy =
      message == nullptr ? mqtt::MessageRef() : mqtt::MessageRef::make(*message, now());
  context().budget.hold(held_bytes_, held_bytes_ + (copy ? copy->size_bytes() : 0));
  if (is_online() && waiting_.empty()) {
    facts_of_first_ = std::make_unique<gateway::DatagramPeerFacts>(
        context().network->facts_of(ticket.device->peer()));
  }
  waiting_.push_back({std::move(ticket), std::move(copy)});
  hand_over_if_idle();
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
  hand_over_if_idle();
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
