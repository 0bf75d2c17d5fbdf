#include "broker/gateway/amqp/links/receiver_link.h"

#include <proton/connection.h>
#include <proton/delivery.h>
#include <proton/link.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace godwit::amqp {
namespace {

// Proton pools its deliveries with their buffers, so it gets a large message in parts, and writes
// small ones in batches.
constexpr int kBatchMessages = 64;
constexpr std::size_t kPartBytes = std::size_t{16} << 10U;

Duration retry_pause(Duration first, std::uint32_t earlier) {
  return std::min(first * (1 << std::min(earlier, 16U)), Limits::kRetryLast);
}

Message rejected_copy(const Message& message, const Settings& settings) {
  Message copy;
  copy.topic = settings.rejected_topic;
  copy.payload = message.payload;
  mqtt::PropertiesWriter writer(copy.properties);
  std::size_t pairs = 0;
  auto walk = mqtt::PropertiesView::from_checked(message.properties).walk();
  for (mqtt::Property one; walk.next(one);) {
    const bool is_surplus =
        one.id == mqtt::PropertyId::kUserProperty && ++pairs > settings.codec.user_properties_max;
    if (!is_surplus && one.id != mqtt::PropertyId::kSubscriptionIdentifier &&
        one.id != mqtt::PropertyId::kMessageExpiryInterval) {
      writer.add(one);
    }
  }
  if (pairs < settings.codec.user_properties_max) {
    writer.pair("godwit-rejected-from", message.topic);
  }
  return copy;
}

}  // namespace

ReceiverLink::ReceiverLink(Context& context, Publisher& publisher, Keepers& keepers,
                           pn_link_t* link, const LinkRequest& request)
    : Link(context, publisher, link),
      subscription_(context, request, pn_link_name(link)),
      accepts_by_default_(request.accepts_by_default) {
  subscription_.on_message = [this](Member& member, const mqtt::Publish& publish) {
    take(member, publish);
  };
  subscription_.on_gone = [this](const Member& member) { forget(member); };
  if (request.kind != LinkKind::kPlain) {
    keeping_ =
        std::make_unique<Keeping>(context, keepers, subscription_, request, pn_link_name(link));
  }
}

// Proton's count is negative if the client has taken back credit that was already used.
std::size_t ReceiverLink::credit() const {
  return static_cast<std::size_t>(std::max(pn_link_credit(link_), 0));
}

bool ReceiverLink::has_passed(const Result<bool, Refusal>& step) {
  if (!step) {
    end_with(step.error());
  }
  return step.value_or(false);
}

// Beside a keeper, the link joins only with its first credit. A member that joined before would
// take the oldest message, and give it back to the end of the queue when it makes room for more.
bool ReceiverLink::may_join() {
  if (!has_passed(keeping_->advance())) {
    return false;
  }
  if (subscription_.has_joined() || credit() > 0 || !keeping_->has_keeper()) {
    return true;
  }
  if (!std::exchange(is_attached_, true)) {
    answer_attach();
  }
  return false;
}

void ReceiverLink::serve() {
  if (keeping_ && !may_join()) {
    return;
  }
  if (subscription_.is_shared() && subscription_.is_durable()) {
    fit_durable_member();
  } else if (!subscription_.has_joined()) {
    subscription_.join(subscription_.is_shared() ? credit() : Limits::kWindow);
  }
  if (auto verdict = subscription_.advance(credit() > 0); !verdict) {
    return end_with(std::move(verdict.error()));
  }
  // The backlog of a resumed session may lie before the SUBACK, and be too large to hold.
  const bool is_blocked = !waiting_.empty() && context_.held_bytes - reported_bytes_ + held_bytes_ +
                                                       subscription_.unread_bytes() >
                                                   Limits::kHeldBytes;
  if (!is_attached_ && (subscription_.current().uplink.is_subscribed() || is_blocked)) {
    is_attached_ = true;
    answer_attach();
  }
  if (is_attached_ && !context_.is_lost) {
    if (sending_ != nullptr) {
      send_parts();
      context_.engine.flush();
    }
    wake_delayed();
    send_waiting();
    if (sending_ == nullptr) {
      sections_ = Bytes();
    }
    fit_member();
    answer_drain();
  }
  bound_memory();
}

bool ReceiverLink::wind_up() {
  subscription_.pause(true);
  if (rejecting_ > 0) {
    return false;
  }
  const bool is_closed = (pn_link_state(link_) & PN_REMOTE_CLOSED) != 0;
  if (keeping_ && !failure() && !has_passed(keeping_->leave(is_closed))) {
    return failure().has_value();
  }
  const bool ends_session = subscription_.is_durable() ? is_closed : subscription_.is_on_detour();
  if (failure() || !ends_session) {
    return true;
  }
  const auto is_gone = subscription_.erase();
  if (!is_gone) {
    end_with(is_gone.error());
  }
  return is_gone.value_or(true);
}

void ReceiverLink::close_uplinks() {
  subscription_.close();
  if (keeping_) {
    keeping_->close();
  }
}

void ReceiverLink::take(Member& member, const mqtt::Publish& publish) {
  Held& held = waiting_.emplace_back();
  held.place = std::prev(waiting_.end());
  held.message.topic = publish.topic.text();
  append(held.message.properties, publish.properties.raw());
  append(held.message.payload, publish.payload);
  held.message.qos = publish.qos;
  held.message.retain = publish.retain;
  held.member = publish.qos == mqtt::Qos::kAtMostOnce ? nullptr : &member;
  held.id = publish.packet_id;
  held.delivery_count = publish.dup ? 1 : 0;
  if (publish.message_expiry_interval) {
    held.expires =
        add_saturating(context_.now, std::chrono::seconds(*publish.message_expiry_interval));
  }
  waiting_bytes_ += held.message.memory_bytes();
  held_bytes_ += held.message.memory_bytes();
}

void ReceiverLink::forget(const Member& member) {
  const auto drop_from = [&](std::list<Held>& list) {
    std::size_t bytes = 0;
    list.remove_if([&](const Held& held) {
      bytes += held.member == &member ? held.message.memory_bytes() : 0;
      return held.member == &member;
    });
    held_bytes_ -= bytes;
    return bytes;
  };
  waiting_bytes_ -= drop_from(waiting_);
  drop_from(delayed_);
  for (Held& held : sent_) {
    held.member = held.member == &member ? nullptr : held.member;
  }
}

void ReceiverLink::wake_delayed() {
  if (!context_.is_due(wake_at_)) {
    return;
  }
  wake_at_ = kNever;
  const auto first_new = waiting_.begin();
  for (auto next = delayed_.begin(); next != delayed_.end();) {
    if (const auto held = next++; context_.is_due(held->delayed_until)) {
      waiting_bytes_ += held->message.memory_bytes();
      waiting_.splice(first_new, delayed_, held);
    } else {
      wake_at_ = std::min(wake_at_, held->delayed_until);
    }
  }
}

std::optional<bool> ReceiverLink::verdict_on_first(Clearance& clearance) {
  const std::string& topic = waiting_.front().message.topic;
  const bool is_new = !clearance.has_asked(topic);
  if (is_new && clearance.is_full()) {
    clearance.forget();
  }
  if (clearance.ask(subscription_.topics()).value_or(false)) {
    trusted_rules_ = context_.port.rules_version();
    clearance.forget();
    return true;
  }
  const std::optional<bool> verdict = clearance.ask(topic);
  // One round trip serves many messages.
  auto next = waiting_.begin();
  for (std::size_t left = is_new ? Limits::kWindow : 0;
       left > 0 && !clearance.is_full() && ++next != waiting_.end(); --left) {
    std::ignore = clearance.ask(next->message.topic);
  }
  return verdict;
}

bool ReceiverLink::clear_first() {
  while (!waiting_.empty() && trusted_rules_ != context_.port.rules_version()) {
    Clearance* clearance = subscription_.clearance();
    const auto verdict = clearance == nullptr ? std::nullopt : verdict_on_first(*clearance);
    if (!verdict || *verdict) {
      return verdict.has_value();
    }
    const Held& held = waiting_.front();
    ++context_.counters[Reason::kNotAuthorized];
    if (held.member != nullptr) {
      // After this reason, the broker offers the message to the group's other members.
      held.member->uplink.acknowledge(held.id, subscription_.is_shared()
                                                   ? mqtt::ReasonCode::kNotAuthorized
                                                   : mqtt::ReasonCode::kSuccess);
    }
    waiting_bytes_ -= held.message.memory_bytes();
    held_bytes_ -= held.message.memory_bytes();
    waiting_.pop_front();
  }
  return !waiting_.empty();
}

void ReceiverLink::send_waiting() {
  // Proton queues transfers while the client's session window is closed.
  if (!clear_first() || credit() == 0 || pn_link_queued(link_) > 0) {
    return;
  }
  const std::uint64_t bytes_max = pn_link_remote_max_message_size(link_);
  std::size_t output = context_.engine.output().size();
  while (sending_ == nullptr && clear_first() && credit() > 0 && output < Limits::kWaitingBytes &&
         sent_.size() + delayed_.size() < Limits::kUnsettled) {
    Held& held = waiting_.front();
    waiting_bytes_ -= held.message.memory_bytes();
    sent_.splice(sent_.end(), waiting_, held.place);
    if (held.member != nullptr) {
      ++held.member->with_client;
    }
    if (context_.now > held.expires) {
      ++context_.counters[Count::kExpired];
      finish(held);
      continue;
    }
    sections_.clear();
    sections_.reserve(held.message.memory_bytes());
    write_message(
        held.message, held.delivery_count,
        held.expires == kNever ? std::nullopt : std::optional(held.expires - context_.now),
        sections_);
    if (bytes_max != 0 && sections_.size() > bytes_max) {
      end_with({Reason::kTooLarge, "a message of " + std::to_string(sections_.size()) +
                                       " bytes exceeds the receiver's max-message-size"});
      break;
    }
    output += sections_.size();
    ++last_tag_;
    pn_delivery(link_, pn_dtag(reinterpret_cast<const char*>(&last_tag_), sizeof(last_tag_)));
    sending_ = &held;
    given_bytes_ = 0;
    send_parts();
    if (pn_link_queued(link_) == kBatchMessages) {
      context_.engine.flush();
      if (pn_link_queued(link_) > 0) {
        break;  // What Proton has queued is beyond the reach of a new rule.
      }
    }
  }
  context_.engine.flush();
}

// Proton gets the next part only when it has written the last, which takes an open session window.
void ReceiverLink::send_parts() {
  pn_delivery_t* delivery = pn_link_current(link_);
  while (given_bytes_ < sections_.size()) {
    if (given_bytes_ > 0) {
      context_.engine.flush();
    }
    if (pn_delivery_pending(delivery) > 0) {
      return;
    }
    const std::string_view part = as_text(sections_).substr(given_bytes_, kPartBytes);
    pn_link_send(link_, part.data(), part.size());
    given_bytes_ += part.size();
  }
  Held& held = *std::exchange(sending_, nullptr);
  const pn_snd_settle_mode_t mode = pn_link_snd_settle_mode(link_);
  const bool is_settled =
      mode == PN_SND_SETTLED || (mode == PN_SND_MIXED && held.member == nullptr);
  pn_link_advance(link_);
  ++context_.counters[Count::kSent];
  starved_at_ = kNever;
  drained_at_ = kNever;
  if (is_settled) {
    pn_delivery_settle(delivery);
    finish(held);
  } else {
    pn_delivery_set_context(delivery, &held);
    std::ignore = delivery_changed(delivery);  // The outcome may have come before the last part.
  }
}

Verdict ReceiverLink::delivery_changed(pn_delivery_t* delivery) {
  auto* held = static_cast<Held*>(pn_delivery_get_context(delivery));
  std::uint64_t outcome = pn_delivery_remote_state(delivery);
  if (held == nullptr || (outcome < PN_ACCEPTED && !pn_delivery_settled(delivery))) {
    return {};
  }
  if (outcome > PN_MODIFIED) {
    end_with({Reason::kNotSupported, "transactions are not supported"});
    return {};
  }
  if (outcome < PN_ACCEPTED) {
    // Proton's clients settle without an outcome what they have not read when they free a link.
    outcome = accepts_by_default_ ? PN_ACCEPTED : PN_RELEASED;
  }
  const bool is_unwanted = outcome == PN_MODIFIED && !subscription_.is_shared() &&
                           pn_disposition_is_undeliverable(pn_delivery_remote(delivery));
  pn_delivery_set_context(delivery, nullptr);
  pn_delivery_update(delivery, outcome);
  pn_delivery_settle(delivery);
  if (outcome == PN_ACCEPTED) {
    give_backs_ = 0;
    finish(*held);
  } else if (outcome == PN_REJECTED || is_unwanted) {
    reject(*held);
  } else {
    release(*held);
  }
  return {};
}

void ReceiverLink::finish(Held& held) {
  if (held.member != nullptr) {
    --held.member->with_client;
    held.member->uplink.acknowledge(held.id);
  }
  held_bytes_ -= held.message.memory_bytes();
  sent_.erase(held.place);
}

void ReceiverLink::release(Held& held) {
  ++context_.counters[Count::kReleased];
  held.delayed_until = context_.now + retry_pause(Limits::kRetryFirst, held.delivery_count++);
  wake_at_ = std::min(wake_at_, held.delayed_until);
  delayed_.splice(delayed_.end(), sent_, held.place);
  if (held.member == nullptr) {
    return;
  }
  --held.member->with_client;
  if (can_give_back()) {
    if (give_back_at_ == kNever) {
      give_back_at_ = context_.now + retry_pause(Limits::kRetryFirstInGroup, give_backs_++);
    }
    // The message comes again here if the client keeps the member from leaving.
    held.delayed_until = std::max(give_back_at_, context_.now) + Limits::kNoCredit;
    wake_at_ = std::min(wake_at_, held.delayed_until);
  }
}

void ReceiverLink::reject(Held& held) {
  ++context_.counters[Count::kRejected];
  const std::string& topic = context_.settings.rejected_topic;
  if (topic.empty() || topic == held.message.topic) {
    return finish(held);
  }
  ++rejecting_;
  publisher_.publish(
      rejected_copy(held.message, context_.settings), link_, [this, &held](const Verdict& verdict) {
        --rejecting_;
        if (verdict) {
          finish(held);
        } else {
          end_with({verdict.error().reason,
                    "a message cannot go to amqp.rejected_topic: " + verdict.error().text});
        }
      });
}

// A durable session would send its messages again on a new connection. So its window changes only
// with the first credit, when the client has seen none of them.
void ReceiverLink::fit_durable_member() {
  if (!subscription_.has_joined() ||
      (credit() > 0 && subscription_.current().window == 1 &&
       (is_attached_ || subscription_.current().uplink.is_subscribed()))) {
    subscription_.join(
        credit() == 0 ? 1 : std::max<std::size_t>(credit(), Limits::kDurableMemberWindowMin));
  }
}

// Keeps the window of a group's member near its credit, and gives back what it does not want.
void ReceiverLink::fit_member() {
  if (!can_give_back() || !subscription_.can_rejoin()) {
    return;
  }
  const Member& member = subscription_.current();
  const bool hoards =
      credit() == 0 && member.with_client == 0 && member.uplink.unacknowledged() > 0;
  starved_at_ = hoards ? std::min(starved_at_, context_.now + Limits::kNoCredit) : kNever;
  const bool is_stuck = credit() > 0 && waiting_.empty() && delayed_.empty() && rejecting_ == 0 &&
                        member.uplink.unacknowledged() >= member.window;
  if (member.window < Limits::kWindow && (credit() > member.window || is_stuck)) {
    subscription_.join(std::max(credit() + member.with_client, 2 * member.window));
  } else if (context_.is_due(starved_at_)) {
    subscription_.give_back(1);
  } else if (context_.is_due(give_back_at_)) {
    subscription_.give_back(member.window);
  } else {
    return;
  }
  starved_at_ = kNever;
  give_back_at_ = kNever;
}

void ReceiverLink::answer_drain() {
  const bool has_more = !waiting_.empty() && sent_.size() + delayed_.size() < Limits::kUnsettled;
  if (!pn_link_get_drain(link_) || credit() == 0 || has_more || subscription_.is_on_detour() ||
      sending_ != nullptr || pn_link_queued(link_) > 0 ||
      !subscription_.current().uplink.is_subscribed()) {
    drained_at_ = kNever;
    return;
  }
  drained_at_ = std::min(drained_at_, context_.now + Limits::kDrain);
  if (context_.is_due(drained_at_)) {
    drained_at_ = kNever;
    pn_link_drained(link_);
  }
}

void ReceiverLink::bound_memory() {
  const std::size_t bytes = held_bytes_ + sections_.size() + subscription_.unread_bytes();
  const std::size_t before = std::exchange(reported_bytes_, bytes);
  context_.held_bytes += bytes - before;
  const std::size_t unit =
      std::max<std::size_t>(Limits::kHeldBytes, context_.settings.codec.maximum_packet_size);
  if (bytes > before && context_.held_bytes > Limits::kHeldFactor * unit) {
    return end_with({Reason::kQuotaExceeded, "the connection's receivers hold too many bytes"});
  }
  // A link that holds nothing goes on, so that the others cannot starve it.
  subscription_.pause(is_attached_ &&
                      (waiting_bytes_ > Limits::kWaitingBytes ||
                       (held_bytes_ > 0 && context_.held_bytes > Limits::kHeldBytes)));
}

}  // namespace godwit::amqp
