#include "broker/gateway/coap/device/outbox.h"

#include <algorithm>
#include <utility>

#include "broker/gateway/coap/device/exchange.h"

namespace godwit::coap {
namespace {

// A device acknowledges and drops a message whose id it has seen within the lifetime. So half of
// the ids may be used in a burst, and the other half are spread over that time.
constexpr Duration kTimePerId = Limits::kLifetime / (kConfirmableIds / 2 - Limits::kRepeats);

// libcoap 4.3.1 does not acknowledge an id twice, so one lost ACK would end its observation. A
// device knows a repeat under a new id by its Observe number.
constexpr int kSendsPerId = 2;

}  // namespace

Outbox::Outbox(Context& context) : id_(static_cast<std::uint16_t>(context.random())) {}

void Outbox::add(Context& context, Outgoing outgoing) {
  context.budget.hold(held_bytes_, held_bytes_ + outgoing.datagram.size());
  queue_.push_back(std::move(outgoing));
}

Instant Outbox::next_deadline() const {
  if (queue_.empty()) {
    return kNever;
  }
  return sends_ == 0 ? next_id_at_ : repeats_at_;
}

std::optional<Outgoing> Outbox::advance(Context& context, const gateway::DatagramPeer& peer) {
  const Instant now = context.now();
  if (now < next_deadline()) {
    return std::nullopt;
  }
  if (sends_ > Limits::kRepeats) {
    return take(context, queue_.begin());
  }
  if (sends_ % kSendsPerId == 0) {
    id_ = static_cast<std::uint16_t>((id_ + 1) % kConfirmableIds);
    set_id(queue_.front().datagram, id_);
    next_id_at_ = std::max(next_id_at_, now - Limits::kLifetime) + kTimePerId;
  }
  if (sends_ == 0) {
    jitter_ = static_cast<std::uint8_t>(context.random());
  } else {
    context.probe.retransmissions.increment();
  }
  repeats_at_ = now + context.settings.ack_timeout * (512 + jitter_) / 512 * (1U << sends_++);
  context.network->send(peer, queue_.front().datagram);
  return std::nullopt;
}

std::optional<Outgoing> Outbox::settle(Context& context, std::uint16_t id) {
  const int ids_back = (id_ + kConfirmableIds - id) % kConfirmableIds;
  if (id >= kConfirmableIds || ids_back * kSendsPerId >= sends_) {
    return std::nullopt;
  }
  return take(context, queue_.begin());
}

void Outbox::withdraw(Context& context, const Observation& observation) {
  const auto find = [&] { return std::ranges::find(queue_, &observation, &Outgoing::observation); };
  for (Outgoing* at = find(); at != queue_.end(); at = find()) {
    take(context, at);
  }
}

void Outbox::clear(Context& context) {
  while (!queue_.empty()) {
    take(context, queue_.begin());
  }
}

Outgoing Outbox::take(Context& context, Outgoing* at) {
  if (at == queue_.begin()) {
    sends_ = 0;
  }
  Outgoing taken = std::move(*at);
  queue_.erase(at);
  if (queue_.empty()) {
    queue_.clear();
  }
  context.budget.hold(held_bytes_, held_bytes_ - taken.datagram.size());
  return taken;
}

}  // namespace godwit::coap
