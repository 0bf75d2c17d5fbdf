#include "broker/gateway/coap/device/device.h"

#include <algorithm>
#include <utility>

namespace godwit::coap {
namespace {

// Deadlines are rounded up to this part of the ACK timeout, so that many devices share a wake-up.
constexpr int kTicksPerAckTimeout = 40;

std::uint64_t login_of(const Context& context, const gateway::DatagramPeerFacts& facts) {
  const auto host = std::string_view(facts.address).substr(0, facts.address.rfind(':'));
  const std::uint64_t place = context.hash(as_bytes(host), facts.listener);
  return context.hash(as_bytes(facts.proven_name),
                      context.hash(as_bytes(facts.certificate_chain), place));
}

}  // namespace

Device::Device(Context& context, const gateway::DatagramPeer& peer,
               const gateway::DatagramPeerFacts& facts)
    : context_(context),
      peer_(peer),
      login_(login_of(context, facts)),
      heard_(context.now()),
      deadline_(context.deadlines.end()),
      outbox_(context),
      has_user_(!facts.proven_name.empty()) {}

Device::~Device() { cancel_deadline(); }

std::uint64_t Device::publisher_key(std::string_view client_name, const KeptLogin* kept) const {
  if (kept != nullptr) {
    return context_.hash(as_bytes(client_name), context_.hash(as_bytes(kept->handle), login_));
  }
  if (!client_name.empty()) {
    return context_.hash(as_bytes(client_name), login_);
  }
  return has_user_ ? login_ : login_ + peer_.port;
}

void Device::open(const Exchange& exchange) {
  heard_ = context_.now();
  open_.push_back(exchange);
  wake_by(exchange.received + Limits::kPiggyback);
}

const Exchange* Device::find(std::uint64_t request) const {
  const Exchange* found = std::ranges::find(open_, request, &Exchange::hash);
  return found == open_.end() ? nullptr : found;
}

std::optional<Exchange> Device::take(std::uint64_t request) {
  Exchange* found = std::ranges::find(open_, request, &Exchange::hash);
  if (found == open_.end()) {
    return std::nullopt;
  }
  const Exchange taken = *found;
  open_.erase(found);
  if (open_.empty()) {
    open_.clear();
  }
  return taken;
}

void Device::remember(std::uint64_t request) {
  if (!context_.recent.add(request, context_.now())) {
    context_.probe.forgotten.increment();
  }
}

void Device::succeed(std::uint64_t request, ByteView payload) {
  if (const auto exchange = take(request)) {
    Response response = exchange->success();
    response.payload = payload;
    reply(*exchange, response);
  }
}

void Device::refuse(std::uint64_t request, const Problem& problem) {
  if (const auto exchange = take(request)) {
    // A device that cannot log in must not pile up blocks.
    if (exchange->block1 && exchange->block1->has_more && problem.kind != Problem::kIncomplete) {
      transfers().drop_uploads();
    }
    reply(*exchange, context_.refusal(problem));
  }
}

void Device::dismiss(std::uint64_t request) {
  if (const auto exchange = take(request); exchange && exchange->is_confirmable()) {
    send_empty(context_, peer_, Type::kAcknowledgement, exchange->head.id);
  }
}

bool Device::reply(const Exchange& exchange, const Response& response) {
  if (!exchange.is_acknowledged) {
    return respond(context_, {peer_, proof_.holds(context_.now())}, exchange, response);
  }
  if (exchange.wants(response)) {
    send(exchange.head.token, response);
  }
  return true;
}

void Device::send(const Token& token, const Response& response, Observation* observation) {
  if (is_closed_) {
    return;
  }
  encode({.type = Type::kConfirmable, .token = token}, response, context_.datagram);
  outbox_.add(context_, {context_.datagram, observation, !response.has_more_blocks()});
  if (outbox_.size() == 1) {
    advance_outbox();
  }
}

void Device::add(Observation& observation) {
  observations_.push_back(&observation);
  context_.probe.observations.add(1);
}

void Device::withdraw(const Observation& observation) {
  outbox_.withdraw(context_, observation);
  if (Download* download = transfers_ ? transfers_->download_of(observation.resource) : nullptr;
      download != nullptr && download->observation == &observation) {
    download->observation = nullptr;
    download->served_bytes = download->message->payload().size();
    download->until = heard_;
  }
  wake_by(heard_);
}

void Device::remove(const Observation& observation) {
  if (std::erase(observations_, &observation) > 0) {
    context_.probe.observations.add(-1);
    withdraw(observation);
  }
}

void Device::notify_of_end(const Token& token, const Problem& problem) {
  send(token, context_.refusal(problem));
}

void Device::settle(const Head& head) {
  const std::optional<Outgoing> answered = outbox_.settle(context_, head.id);
  if (!answered) {
    return;
  }
  heard_ = context_.now();
  if (head.type == Type::kAcknowledgement) {
    proof_.renew(heard_);
  }
  if (Observation* observation = answered->observation) {
    if (head.type == Type::kReset) {
      observation->leave();
    } else if (answered->completes) {
      observation->acknowledged();
    }
  }
  advance_outbox();
}

bool Device::advance() {
  cancel_deadline();
  advance_requests();
  advance_transfers();
  advance_outbox();
  if (outbox_.size() > 0 || !open_.empty()) {
    return true;
  }
  if (observations_.empty()) {
    // A new device would forget the proof, and which message ids the peer has seen.
    const bool stays = has_logged_in_ && proof_.holds(context_.now());
    const Instant until = heard_ + (stays ? Limits::kLifetime : Duration());
    if (context_.now() >= until) {
      return transfers_ != nullptr;
    }
    wake_by(until);
  } else if (const Duration pause = context_.settings.ping_after; pause > Duration()) {
    if (context_.now() >= heard_ + pause) {
      send({}, {.code = Code::kEmpty});
    } else {
      wake_by(heard_ + pause);
    }
  }
  return true;
}

void Device::advance_requests() {
  const Instant now = context_.now();
  while (!open_.empty() && now >= open_.front().received + Limits::kAnswer) {
    refuse(open_.front().hash, {Problem::kTimeout});
  }
  for (Exchange& exchange : open_) {
    const bool is_late = now >= exchange.received + Limits::kPiggyback;
    // A separate response is repeated, so it would multiply a forged request.
    if (is_late && exchange.is_confirmable() && proof_.holds(now) &&
        !std::exchange(exchange.is_acknowledged, true)) {
      send_empty(context_, peer_, Type::kAcknowledgement, exchange.head.id);
    }
    wake_by(exchange.received + (is_late ? Limits::kAnswer : Limits::kPiggyback));
  }
}

void Device::advance_outbox() {
  if (const auto unanswered = outbox_.advance(context_, peer_)) {
    context_.probe.unanswered.increment();
    // A device may just have stopped waiting for a response.
    const bool is_ping = decode(unanswered->datagram)->head.code == Code::kEmpty;
    if (is_ping || unanswered->observation != nullptr ||
        context_.now() >= heard_ + Limits::kLifetime) {
      give_up();
    }
  }
  wake_by(outbox_.next_deadline());
}

void Device::give_up() {
  outbox_.clear(context_);
  while (!observations_.empty()) {
    observations_.back()->leave();
  }
}

void Device::say_farewell(const Problem& problem) {
  // Nobody will be there to repeat a confirmable message.
  const auto tell = [&](const Token& token) {
    const Head head{.type = Type::kNonConfirmable,
                    .id = static_cast<std::uint16_t>(++context_.draws),
                    .token = token};
    respond(context_, {peer_, true}, {head}, context_.refusal(problem));
  };
  for (const Exchange& exchange : open_) {
    if (exchange.is_acknowledged) {
      tell(exchange.head.token);
    } else {
      reply(exchange, context_.refusal(problem));
    }
  }
  std::ranges::for_each(observations_, tell, &Observation::token);
}

void Device::close() {
  is_closed_ = true;
  open_.clear();
  give_up();
  transfers_ = nullptr;
  cancel_deadline();
}

void Device::wake_by(Instant time) {
  if (is_closed_ || time == kNever) {
    return;
  }
  const Duration tick = context_.settings.ack_timeout / kTicksPerAckTimeout;
  const Instant rounded = time + (tick - time.time_since_epoch() % tick) % tick;
  if (deadline_ == context_.deadlines.end() || rounded < deadline_->first) {
    cancel_deadline();
    deadline_ = context_.deadlines.emplace(rounded, this);
  }
}

void Device::cancel_deadline() {
  if (deadline_ != context_.deadlines.end()) {
    context_.deadlines.erase(std::exchange(deadline_, context_.deadlines.end()));
  }
}

}  // namespace godwit::coap
