#include "broker/gateway/coap/clients/fetcher.h"

#include <algorithm>
#include <utility>

namespace godwit::coap {
namespace {

client::ClientSettings fetcher_settings(std::string client_id, std::uint32_t expiry_seconds) {
  client::ClientSettings settings;
  settings.client_id = std::move(client_id);
  settings.clean_start = false;
  settings.adopts_session = true;
  settings.session_expiry_seconds = expiry_seconds;
  settings.acknowledges_late = true;
  settings.limits.receive_maximum = 1;
  return settings;
}

}  // namespace

void Fetcher::serve(const std::shared_ptr<Context>& context, const Login& login,
                    const Ticket& ticket, const Request& request) {
  const std::uint32_t seconds =
      request.session_expiry_seconds.value_or(context->settings.session_expiry_seconds);
  const std::uint64_t key = context->hash(
      as_bytes(request.topic),
      ticket.device->publisher_key(request.client_name, ticket.login.get()) + seconds);
  const auto known = context->fetchers.find(key);
  Fetcher* fetcher = known == context->fetchers.end() ? nullptr : known->second;
  if (fetcher != nullptr &&
      (!fetcher->is_open() || (fetcher->is_online() && !fetcher->is_current()))) {
    std::exchange(fetcher, nullptr)->end({Problem::kUnavailable});
  }
  if (fetcher == nullptr) {
    if (ticket.device->publishers() >= Limits::kPublishers) {
      return ticket.refuse({Problem::kQuotaExceeded, "The device fetches from too many queues."});
    }
    fetcher = login.make<Fetcher>(fetcher_settings(login.observation_id(request.topic), seconds),
                                  key, ticket.device, request.topic);
  }
  if (fetcher != nullptr) {
    fetcher->take({ticket, request.ack, request.block2});
  }
}

Fetcher::Fetcher(Needs needs, std::shared_ptr<Context> context, std::uint64_t key,
                 std::shared_ptr<Device> maker, std::string topic)
    : DeviceClient(std::move(needs), std::move(context)),
      key_(key),
      maker_(std::move(maker)),
      topic_(std::move(topic)) {
  ++maker_->publishers();
  this->context().fetchers[key] = this;
}

Fetcher::~Fetcher() {
  --maker_->publishers();
  context().budget.hold(held_bytes_, 0);
  auto& all = context().fetchers;
  if (const auto found = all.find(key_); found != all.end() && found->second == this) {
    all.erase(found);
  }
}

void Fetcher::take(Asked asked) {
  note_use();
  std::erase_if(asked_, [](const Asked& one) { return !one.ticket.is_open(); });
  if (asked_.size() == Limits::kFetches) {
    return asked.ticket.refuse({Problem::kBusy});
  }
  asked_.push_back(std::move(asked));
  if (awaits_session_) {
    return;
  }
  if (settle() || !held_) {
    ask_session();
  } else {
    answer();
  }
}

void Fetcher::connected(const client::Connected& /*connected*/) {
  const front::SessionSlot* slot = gateway_port().at(index()).slot();
  if (slot == nullptr) {
    return end({Problem::kUnavailable});
  }
  if (!slot->is_durable() || protocol().offer().maximum_qos == mqtt::Qos::kAtMostOnce) {
    return end({Problem::kNotOffered, "A queue needs QoS 1 and persistent sessions."});
  }
  // A session that is created anew has the same packet ids again, but another number.
  session_hash_ =
      siphash({slot->in_shard->by.session.value(), 0}, as_bytes(protocol().client_id()));
  ask_session();
}

void Fetcher::ask_session() {
  awaits_session_ = true;
  subscribe_or_end(topic_, {.qos = mqtt::Qos::kAtLeastOnce,
                            .retain_handling = mqtt::RetainHandling::kDoNotSend});
}

void Fetcher::granted() {
  awaits_session_ = false;
  if (settle()) {
    ask_session();
  } else {
    answer();
  }
}

void Fetcher::message(const mqtt::Publish& message) {
  // Messages of QoS 0 would be there or not, depending on whether this client is still connected.
  if (message.qos == mqtt::Qos::kAtMostOnce) {
    return;
  }
  // Every node gives the message this receipt, also after a restart.
  held_ = {mqtt::MessageRef::make(message, now()), message.packet_id,
           siphash({session_hash_, message.packet_id.value()}, message.payload)};
  context().budget.hold(held_bytes_, held_->message->size_bytes());
}

bool Fetcher::settle() {
  if (!held_) {
    return false;
  }
  const mqtt::Message& first = *held_->message;
  if (std::ranges::count(asked_, std::optional(held_->receipt), &Asked::ack) > 0) {
    context().probe.fetched.increment();
  } else if (first.payload().size() > kPayloadBytesMax) {
    context().front.dropped(index(), first.topic(), front::DropReason::kTooLarge);
  } else if (first.deadline() < now()) {
    context().front.dropped(index(), first.topic(), front::DropReason::kExpired);
  } else {
    return false;
  }
  protocol().acknowledge(held_->id, now());
  held_.reset();
  context().budget.hold(held_bytes_, 0);
  return true;
}

void Fetcher::answer() {
  if (is_device_banned()) {
    return end(problem_of(mqtt::ReasonCode::kBanned));
  }
  if (const auto may = gateway_port().may_receive(index(), topic_); !may.value_or(false)) {
    return end({may ? Problem::kForbidden : Problem::kUnavailable});
  }
  for (const Asked& one : std::exchange(asked_, {})) {
    Content content{.message = {}, .resource = {}, .block = one.block};
    if (held_) {
      content.message = held_->message;
      content.receipt = held_->receipt;
    }
    one.ticket.device->note_login();
    one.ticket.device->answer(one.ticket.request, content);
  }
}

bool Fetcher::has_requests() const {
  return is_open() &&
         std::ranges::any_of(asked_, [](const Asked& one) { return one.ticket.is_open(); });
}

void Fetcher::sweep() {
  if (held_ && !has_requests() && context().budget.is_full()) {
    disconnect();  // The session still has the message.
  } else {
    DeviceClient::sweep();
  }
}

void Fetcher::end(const Problem& problem) {
  disconnect();
  for (const Asked& one : std::exchange(asked_, {})) {
    one.ticket.refuse(problem);
  }
}

}  // namespace godwit::coap
