#include "broker/gateway/amqp/translator.h"

#include <proton/connection.h>
#include <proton/delivery.h>
#include <proton/event.h>
#include <proton/link.h>
#include <proton/session.h>
#include <proton/transport.h>

#include <algorithm>
#include <utility>

#include "broker/gateway/amqp/links/lookup_link.h"
#include "broker/gateway/amqp/links/receiver_link.h"
#include "broker/gateway/amqp/links/sender_link.h"

namespace godwit::amqp {
namespace {

// Returns null for a link that was refused or has ended.
Link* server_of(pn_link_t* link) { return static_cast<Link*>(pn_link_get_context(link)); }

bool is_stranded(pn_link_t* link) {
  return pn_link_is_sender(link) && (pn_link_queued(link) > 0 || pn_link_current(link) != nullptr);
}

}  // namespace

Translator::Translator(const Commons& commons, Port& port, Origin origin, Instant now)
    : context_{.settings = commons.settings,
               .counters = commons.counters,
               .port = port,
               .engine = engine_,
               .now = now,
               .client_id = std::string(kClientPrefix) + origin.unique_name,
               .certificate_name = std::move(origin.certificate_name)},
      gate_(std::size_t{2} * commons.settings.links_max),
      keepers_(context_, commons.lines),
      open_by_(now + Limits::kLogin),
      heard_at_(now) {
  context_.deadline = open_by_;
}

bool Translator::waits_for_broker() const {
  return state_ == State::kLoggingIn || detached_ != nullptr || ended_ != nullptr ||
         (publisher_ && publisher_->is_full());
}

bool Translator::wants_input() const {
  // Messages alone never fill the output so far, so a slow receiver's outcomes are still read.
  const std::size_t output_max =
      4 * Limits::kWaitingBytes + context_.settings.codec.maximum_packet_size;
  return state_ < State::kEnding && !waits_for_broker() &&
         (context_.is_lost || engine_.output().size() < output_max);
}

std::size_t Translator::memory_bytes() const {
  // The buffer of an unfinished message doubles as it grows.
  return context_.held_bytes + 2 * context_.unfinished_bytes + engine_.output().size() +
         input_.capacity() + keepers_.memory_bytes();
}

void Translator::advance(Instant now, ByteView bytes) {
  if (is_finished()) {
    return;
  }
  context_.now = now;
  context_.deadline = kNever;
  if (!bytes.empty() || waits_for_broker()) {
    heard_at_ = now;
  }
  gate_.advance(now);
  watch_login();
  for (bool goes_on = !is_finished(); goes_on;) {
    read(std::exchange(bytes, {}));
    const bool was_held_up = !wants_input();
    watch_client();
    advance_links();
    goes_on = was_held_up && wants_input();
  }
  const bool has_work = !links_.empty() || (publisher_ && publisher_->has_waiting());
  if (context_.is_due(finish_by_) || (state_ == State::kEnding && !has_work)) {
    finish();
  }
  if (is_finished()) {
    context_.deadline = kNever;
    return;
  }
  for (const auto& [id, uplink] : context_.uplinks) {
    uplink->flush();
  }
  engine_.flush();
  if (state_ == State::kServing) {
    context_.is_due(engine_.keep_alive(now));
  }
  // The events that are left only echo this round's work.
  while (engine_.next_event() != nullptr) {
  }
}

void Translator::read(ByteView bytes) {
  const bool is_buffered = !input_.empty();
  if (is_buffered) {
    append(input_, bytes);
    bytes = input_;
  }
  while (wants_input()) {
    const auto frame = gate_.next(bytes);
    if (!frame) {
      end(frame.error());
    } else if (frame->size == 0) {
      break;
    } else {
      take(*frame);
      bytes = bytes.subspan(frame->size);
    }
  }
  if (bytes.empty() || state_ >= State::kEnding) {
    recycle(input_);
  } else if (is_buffered) {
    input_.erase(input_.begin(), input_.end() - static_cast<std::ptrdiff_t>(bytes.size()));
  } else {
    append(input_, bytes);
  }
}

void Translator::take(const Frame& frame) {
  if (gate_.is_in_sasl() && !sasl_) {
    sasl_.emplace(engine_.transport(), context_.certificate_name);
  }
  engine_.feed(frame.bytes);
  while (pn_event_t* event = engine_.next_event()) {
    if (auto verdict = handle(event, frame); !verdict) {
      return end(std::move(verdict.error()));
    }
  }
  if (gate_.phase() != Gate::Phase::kAny) {
    engine_.flush();
  }
  if (state_ != State::kGreeting) {
    return;
  }
  if (!sasl_) {
    log_in(Credentials{});
  } else if (auto claim = sasl_->take_claim()) {
    log_in(std::move(*claim));
  }
}

Verdict Translator::handle(pn_event_t* event, const Frame& frame) {
  switch (pn_event_type(event)) {
    case PN_CONNECTION_REMOTE_OPEN:
      return open();
    case PN_SESSION_REMOTE_OPEN:
      pn_session_open(pn_event_session(event));
      engine_.flush();
      return {};
    case PN_LINK_REMOTE_OPEN:
      attach(pn_event_link(event), frame.performative);
      engine_.flush();
      return {};
    case PN_LINK_FLOW: {
      Link* link = server_of(pn_event_link(event));
      return link == nullptr ? Verdict() : link->flow_changed();
    }
    case PN_DELIVERY:
      if (Link* link = server_of(pn_event_link(event))) {
        return link->delivery_changed(pn_event_delivery(event));
      }
      discard_transfer(pn_event_delivery(event));
      engine_.flush();
      return {};
    case PN_LINK_REMOTE_DETACH:
    case PN_LINK_REMOTE_CLOSE:
      detached_ = pn_event_link(event);
      return {};
    case PN_SESSION_REMOTE_CLOSE:
      ended_ = pn_event_session(event);
      return {};
    case PN_CONNECTION_REMOTE_CLOSE:
      end(std::nullopt);
      return {};
    case PN_TRANSPORT_ERROR:  // Proton has sent its own `close`.
      return refuse(Reason::kProtocolError, "the frame breaks the protocol");
    default:
      return {};
  }
}

void Translator::log_in(Sasl::Claim claim) {
  if (!claim) {
    return end(std::move(claim.error()));
  }
  context_.credentials = std::move(*claim);
  if (const auto checked = client::check(client_settings(context_, context_.client_id)); !checked) {
    return end(Refusal{Reason::kLoginFailed, checked.error().text});
  }
  publisher_.emplace(context_, keepers_);
  state_ = State::kLoggingIn;
}

void Translator::watch_login() {
  if (!publisher_) {
    return;
  }
  if (std::optional<Refusal> failure = publisher_->uplink().failure()) {
    if (failure->reason == Reason::kNotAuthorized) {
      failure->reason = Reason::kLoginFailed;
    }
    end(std::move(failure));
    return finish();
  }
  if (state_ == State::kLoggingIn && publisher_->uplink().client().online()) {
    state_ = State::kServing;
    if (sasl_) {
      sasl_->answer(PN_SASL_OK);
      engine_.flush();
      gate_.end_sasl();
    }
  }
  keepers_.advance();
  publisher_->advance();
}

void Translator::watch_client() {
  if (state_ >= State::kEnding) {
    return;
  }
  const std::chrono::seconds idle_timeout(context_.settings.idle_timeout_seconds);
  if (context_.is_lost) {
    finish_by_ = std::min(finish_by_, context_.now + Limits::kFarewell);
    if (state_ != State::kServing || !waits_for_broker()) {
      end(std::nullopt);
    }
  } else if (gate_.phase() != Gate::Phase::kAny) {
    if (context_.is_due(open_by_)) {
      end(Refusal{Reason::kLoginTimeout, "the login and `open` have not come in time"});
    }
  } else if (idle_timeout.count() > 0 && context_.is_due(add_saturating(heard_at_, idle_timeout))) {
    end(Refusal{Reason::kIdleTimeout, "the client was silent for amqp.idle_timeout_seconds"});
  }
}

Verdict Translator::open() {
  engine_.open(context_.settings.idle_timeout_seconds);
  const pn_millis_t timeout = pn_transport_get_remote_idle_timeout(engine_.transport());
  if (timeout != 0 && timeout < Limits::kClientIdleMillisecondsMin) {
    return refuse(Reason::kNotSupported, "idle-time-out must be at least " +
                                             std::to_string(Limits::kClientIdleMillisecondsMin) +
                                             " ms");
  }
  return {};
}

void Translator::attach(pn_link_t* link, const Value& performative) {
  const auto request = read_attach(performative, container_of(context_), context_.settings.codec);
  if (!request) {
    refuse_link(link, request.error(), context_.counters);
  } else if (links_.size() >= context_.settings.links_max) {
    refuse_link(link, {Reason::kTooManyLinks, "the connection has reached amqp.links_max"},
                context_.counters);
  } else if (request->kind == LinkKind::kLookup) {
    links_.push_back(
        std::make_unique<LookupLink>(context_, *publisher_, keepers_, link, request->kept.name));
  } else if (pn_link_is_sender(link)) {
    links_.push_back(
        std::make_unique<ReceiverLink>(context_, *publisher_, keepers_, link, *request));
  } else {
    links_.push_back(std::make_unique<SenderLink>(context_, *publisher_, link, *request));
  }
}

void Translator::advance_links() {
  engine_.flush();  // A `flow` may have opened a session window.
  bool is_awaited = false;
  std::size_t served = 0;
  for (std::unique_ptr<Link>& link : links_) {
    const bool departs = link->handle() == detached_ ||
                         (ended_ != nullptr && pn_link_session(link->handle()) == ended_);
    if (departs || state_ == State::kEnding) {
      link->leave();
    }
    served += engine_.output().size() < Limits::kWaitingBytes ? 1U : 0U;
    if (link->advance()) {
      is_awaited = is_awaited || departs;
      continue;
    }
    if (link->failure()) {
      refuse_link(link->handle(), *link->failure(), context_.counters);
    }
    link.reset();
  }
  // The links that found the output full come first in the next round.
  std::rotate(links_.begin(), links_.begin() + static_cast<std::ptrdiff_t>(served), links_.end());
  std::erase(links_, nullptr);
  if (!is_awaited) {
    answer_departures();
  }
}

void Translator::answer_departures() {
  if (pn_link_t* link = std::exchange(detached_, nullptr)) {
    if ((pn_link_state(link) & (PN_REMOTE_CLOSED | PN_LOCAL_CLOSED)) == 0) {
      pn_link_detach(link);
    }
    pn_link_close(link);
    engine_.flush();
    stranded_links_ += is_stranded(link) ? 1U : 0U;
    pn_link_free(link);
  }
  if (pn_session_t* session = std::exchange(ended_, nullptr)) {
    pn_session_close(session);
    engine_.flush();
    for (pn_link_t* link = pn_link_head(engine_.connection(), 0); link != nullptr;
         link = pn_link_next(link, 0)) {
      stranded_links_ += pn_link_session(link) == session && is_stranded(link) ? 1U : 0U;
    }
    pn_session_free(session);
  }
  if (stranded_links_ > Limits::kStrandedLinks && state_ == State::kServing) {
    end(Refusal{Reason::kQuotaExceeded,
                "too many links have ended behind a closed session window"});
    context_.deadline = context_.now;
  }
}

void Translator::end(std::optional<Refusal> refusal) {
  if (state_ >= State::kEnding) {
    return;
  }
  state_ = State::kEnding;
  finish_by_ = std::min(finish_by_, context_.now + Limits::kFarewell);
  refusal_ = std::move(refusal);
  if (refusal_) {
    ++context_.counters[refusal_->reason];
  }
}

void Translator::stop(Refusal why) {
  end(std::move(why));
  finish();
}

void Translator::finish() {
  if (std::exchange(state_, State::kFinished) == State::kFinished) {
    return;
  }
  while (!context_.uplinks.empty()) {
    context_.uplinks.begin()->second->close();
  }
  links_.clear();
  keepers_.stop();
  context_.deadline = kNever;
  if (gate_.phase() == Gate::Phase::kAny) {
    if (refusal_) {
      set_condition(pn_connection_condition(engine_.connection()), *refusal_);
    }
    pn_connection_close(engine_.connection());
    engine_.flush();
  } else if (refusal_ && gate_.is_in_sasl()) {
    const bool may_pass = publisher_ && refusal_->reason != Reason::kLoginFailed;
    sasl_->answer(may_pass ? PN_SASL_TEMP : PN_SASL_AUTH);
    engine_.flush();
  } else if (refusal_) {
    engine_.close_unopened(*refusal_, gate_.phase() != Gate::Phase::kOpen);
  }
}

}  // namespace godwit::amqp
