#include "broker/gateway/coap/clients/observer.h"

#include <algorithm>
#include <utility>

#include "broker/gateway/coap/clients/reader.h"

namespace godwit::coap {
namespace {

constexpr std::uint32_t kSequenceNumbers = 1U << 24U;

client::ClientSettings observer_settings(std::string client_id, std::uint32_t expiry_seconds) {
  client::ClientSettings settings;
  if (!client_id.empty()) {
    settings.clean_start = false;
    settings.adopts_session = true;
    settings.session_expiry_seconds = expiry_seconds;
  }
  settings.client_id = std::move(client_id);
  settings.acknowledges_late = true;
  settings.limits.receive_maximum = Limits::kWindow;
  return settings;
}

}  // namespace

Observer* Observer::find(const Device& device, Resource its_resource) {
  const auto all = device.observations();
  const auto found = std::ranges::find(all, its_resource, &Observation::resource);
  return found == all.end() ? nullptr : static_cast<Observer*>(*found);
}

void Observer::serve(const std::shared_ptr<Context>& context, const Ticket& ticket,
                     const Request& request, Resource its_resource) {
  Device& device = *ticket.device;
  const Token its_token = device.find(ticket.request)->head.token;
  // The device could not tell two observations with one token apart.
  const auto all = device.observations();
  if (const auto same = std::ranges::find(all, its_token, &Observation::token);
      same != all.end() && (*same)->resource != its_resource) {
    (*same)->leave();
  }
  Observer* observer = find(device, its_resource);
  if (observer != nullptr && !observer->is_open()) {
    std::exchange(observer, nullptr)->leave();
  }
  if (observer == nullptr) {
    if (device.observations().size() == Limits::kObservations) {
      return ticket.refuse({Problem::kQuotaExceeded, "The device observes too many topics."});
    }
    const Login login(context, ticket, request.client_name);
    const auto seconds =
        request.session_expiry_seconds.value_or(context->settings.session_expiry_seconds);
    observer = login.make<Observer>(observer_settings(login.observation_id(request.topic), seconds),
                                    ticket, request.topic);
    if (observer == nullptr) {
      return;
    }
    observer->name_ =
        context->hash(as_bytes(request.topic), context->hash(as_bytes(login.device_id())));
  } else if (observer->registration_.request != ticket.request) {
    // An error under the old token might end the new observation at the device.
    device.dismiss(std::exchange(observer->registration_, ticket).request);
  }
  observer->resource = its_resource;
  observer->token = its_token;
  observer->block_exponent_ = request.block2.exponent;
  if (observer->phase_ != Phase::kSubscribing) {
    // The notification that is under way would look older than the response, so it is sent anew.
    device.withdraw(*observer);
    observer->read_retained();
  }
}

Observer::Observer(Needs needs, std::shared_ptr<Context> context, Ticket ticket, std::string topic)
    : DeviceClient(std::move(needs), std::move(context)),
      registration_(std::move(ticket)),
      topic_(std::move(topic)) {
  registration_.device->add(*this);
}

Observer::~Observer() {
  registration_.device->remove(*this);
  context().budget.hold(held_bytes_, 0);
}

void Observer::connected(const client::Connected& /*connected*/) {
  subscribe_or_end(topic_, {.qos = mqtt::Qos::kAtLeastOnce,
                            .retain_handling = mqtt::RetainHandling::kDoNotSend});
}

void Observer::read_retained() {
  phase_ = Phase::kReading;
  if (!registration_.is_open()) {
    return leave();
  }
  const auto done = [its_resource = resource](const Ticket& ticket, mqtt::MessageRef value) {
    Observer* observer = find(*ticket.device, its_resource);
    if (observer != nullptr && observer->is_open() && observer->phase_ == Phase::kReading &&
        observer->registration_.request == ticket.request) {
      observer->begin(std::move(value));
    }
  };
  Login(shared_context(), registration_, {}).make<Reader>({}, Read{registration_, topic_, done});
}

void Observer::begin(mqtt::MessageRef retained) {
  if (retained && retained->payload().size() > kPayloadBytesMax) {
    context().front.dropped(index(), retained->topic(), front::DropReason::kTooLarge);
    retained = {};
  } else if (retained && is_denied()) {
    context().front.dropped(index(), retained->topic(), front::DropReason::kNotAuthorized);
    retained = {};
  }
  const Content content = content_of(std::move(retained));
  if (!registration_.device->answer(registration_.request, content)) {
    return leave();
  }
  const bool is_large = content.message && content.message->payload().size() > content.block.size();
  phase_ = is_large ? Phase::kSendingRetained : Phase::kIdle;
  notify_next();
}

Content Observer::content_of(mqtt::MessageRef message) {
  ObserveNumbers& numbers = context().observe_numbers;
  const std::uint64_t time = context().front.settings().milliseconds_since_1970();
  // Devices without a name differ only in their tokens.
  const std::uint64_t key = context().hash(ByteView(token.bytes).first(token.size), name_);
  sequence_ = (sequence_ == 0 ? numbers.last_of(key, time) : sequence_) + 1;
  numbers.note(key, sequence_, time);
  return {std::move(message),
          resource,
          {.exponent = block_exponent_},
          this,
          static_cast<std::uint32_t>(sequence_ % kSequenceNumbers)};
}

void Observer::message(const mqtt::Publish& message) {
  held_.push_back({mqtt::MessageRef::make(message, now()), message.packet_id});
  context().budget.hold(held_bytes_, held_bytes_ + held_.back().message->size_bytes());
  if (message.payload.size() > kPayloadBytesMax) {
    drop(&held_.back(), front::DropReason::kTooLarge);
  }
  while (held_.size() > Limits::kHeldMessages || held_bytes_ > Limits::kHeldBytes) {
    Held* oldest = std::ranges::find(held_.begin() + 1, held_.end(), mqtt::kNoPacketId, &Held::id);
    if (oldest == held_.end()) {
      break;
    }
    drop(oldest, front::DropReason::kWriteBufferFull);
  }
  notify_next();
}

void Observer::notify_next() {
  if (phase_ != Phase::kIdle || !is_open()) {
    return;
  }
  while (!held_.empty() && is_denied()) {
    drop(held_.begin(), front::DropReason::kNotAuthorized);
  }
  // The broker hands a message with an interval of 0 only to those who take it at once.
  while (!held_.empty() && held_.front().message->deadline() < now()) {
    drop(held_.begin(), front::DropReason::kExpired);
  }
  if (held_.empty()) {
    held_.clear();
  } else if (is_device_banned()) {
    end(problem_of(mqtt::ReasonCode::kBanned));
  } else {
    phase_ = Phase::kNotifying;
    registration_.device->notify(content_of(held_.front().message));
  }
}

// A notification that is under way is not repeated, and its further blocks are not served.
void Observer::rules_changed() {
  if (is_open() && (phase_ == Phase::kNotifying || phase_ == Phase::kSendingRetained) &&
      is_denied()) {
    registration_.device->withdraw(*this);
    phase_ = Phase::kIdle;
    notify_next();
  }
}

void Observer::acknowledged() {
  if (std::exchange(phase_, Phase::kIdle) == Phase::kNotifying) {
    context().probe.notifications.increment();
    release(held_.begin());
  } else {
    registration_.device->remember(
        registration_.request);  // The device would ignore a second response.
  }
  notify_next();
}

void Observer::release(Held* held) {
  if (held->id != mqtt::kNoPacketId) {
    protocol().acknowledge(held->id, now());
    wake();
  }
  context().budget.hold(held_bytes_, held_bytes_ - held->message->size_bytes());
  held_.erase(held);
}

void Observer::drop(Held* held, front::DropReason reason) {
  context().front.dropped(index(), held->message->topic(), reason);
  release(held);
}

void Observer::leave() {
  disconnect();
  registration_.device->remove(*this);
}

void Observer::end(const Problem& problem) {
  leave();
  if (phase_ > Phase::kReading) {
    registration_.device->notify_of_end(token, problem);
  } else {
    registration_.refuse(problem);
  }
}

}  // namespace godwit::coap
