#include "tests/sim/node/ledger.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace godwit::node_sim {
namespace {

bool matches(const std::string& filter, const std::string& topic) {
  return mqtt::matches(mqtt::TopicFilter::from_checked(filter),
                       mqtt::TopicName::from_checked(topic));
}

// P-22: a client that misses a refusal resends the message, although a later one may be accepted.
// PUBACKs keep their order, so it resends the later one too.
bool may_be_accepted_after(const Message& earlier, const Message& later) {
  return earlier.qos == mqtt::Qos::kAtLeastOnce && earlier.may_be_refused && earlier.repeated &&
         later.repeated;
}

}  // namespace

std::string payload_of(MessageNumber number, std::size_t filler) {
  return fmt::format("{:06}{}", number, std::string(filler, ' '));
}

MessageNumber number_of(ByteView payload) {
  const std::string_view text = as_text(payload);
  MessageNumber number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// --- one session ---------------------------------------------------------------------------------

void Session::asks(const std::string& filter) {
  for (const auto& [topic, kept] : ledger_->all_kept()) {
    if (matches(filter, topic) && !may_get(topic)) {
      floors_[topic] = kept.acknowledged;
    }
  }
  asked_.insert(filter);
}

bool Session::may_get(const std::string& topic) const {
  return std::any_of(asked_.begin(), asked_.end(),
                     [&](const std::string& filter) { return matches(filter, topic); });
}

void Session::subscribed(const std::string& filter,
                         const std::map<std::string, MessageNumber>& kept) {
  subscriptions_.try_emplace(filter, ledger_->last() + 1);
  for (const auto& [topic, number] : kept) {
    MessageNumber& owed = owed_kept_[topic];
    owed = std::max(owed, number);
  }
}

void Session::unsubscribes(const std::string& filter) {
  subscriptions_.erase(filter);
  std::erase_if(owed_, [&](MessageNumber number) {
    return !subscribes(ledger_->find(number)->topic, ledger_->last() + 1);
  });
  std::erase_if(owed_kept_, [&](const auto& one) { return matches(filter, one.first); });
}

void Session::promise(MessageNumber number, MessageNumber said) {
  const Message& message = *ledger_->find(number);
  if (mqtt::lower(message.qos, qos_) == mqtt::Qos::kAtMostOnce || message.removes) {
    return;
  }
  if (subscribes(message.topic, said)) {
    owed_.insert(number);
  }
}

void Session::expect(MessageNumber number) {
  if (subscribes(ledger_->find(number)->topic, number)) {
    owed_.insert(number);
  }
}

bool Session::subscribes(const std::string& topic, MessageNumber since) const {
  return std::any_of(subscriptions_.begin(), subscriptions_.end(), [&](const auto& one) {
    return one.second <= since && matches(one.first, topic);
  });
}

void Session::hear(const mqtt::Publish& publish) {
  if (publish.payload.empty()) {
    return;
  }
  const MessageNumber number = number_of(publish.payload);
  const Message* message = ledger_->find(number);
  if (message == nullptr || message->topic != publish.topic.text()) {
    return complain(fmt::format("got #{}, which nobody said", number));
  }
  if (!may_get(message->topic)) {
    complain(fmt::format("got #{}, and never subscribed to it", number));
  }
  if (publish.qos != mqtt::lower(message->qos, qos_)) {
    complain(fmt::format("got #{} at QoS {}", number, static_cast<int>(publish.qos)));
  }
  if (publish.retain) {
    hear_retained(*message, number, publish.dup);
  } else {
    hear_live(*message, number, publish.dup);
  }
  MessageNumber& value = values_[message->topic];
  value = std::max(value, number);
}

void Session::hear_retained(const Message& message, MessageNumber number, bool dup) {
  if (dup || message.is_ordered) {
    return;  // The first copy was checked already. The numbers of several writers have no order.
  }
  // Invariant I5: no retained message is older than the last acknowledged one.
  const auto floor = floors_.find(message.topic);
  if (floor != floors_.end() && number < floor->second) {
    complain(fmt::format("got the retained #{}, and #{} was acknowledged", number, floor->second));
  }
  // A topic never goes back to an older value (P-10, E-040), unless its publisher resends that
  // value, or the newest was lost with the process, or is on its way to an unreachable shard.
  const auto value = values_.find(message.topic);
  if (value == values_.end() || number >= value->second) {
    return;
  }
  const bool may_go_back = message.repeated || message.qos == mqtt::Qos::kAtMostOnce ||
                           ledger_->find(value->second)->may_be_gone ||
                           ledger_->may_be_retained_late(value->second);
  if (!may_go_back) {
    complain(fmt::format("got the retained #{} after #{}", number, value->second));
  }
}

void Session::hear_live(const Message& message, MessageNumber number, bool dup) {
  const int times = ++times_[number];
  if (times > 1) {
    const mqtt::Qos qos = mqtt::lower(message.qos, qos_);
    const bool has_cause = qos == mqtt::Qos::kAtLeastOnce && (dup || message.repeated);
    if (!has_cause) {  // I3
      complain(fmt::format("got #{} {} times", number, times));
    }
    return;
  }
  if (message.is_ordered) {
    ordered_.push_back(number);
  }
  // A will is numbered when its connection begins. A resent message may be new to a client that
  // subscribed after the first attempt.
  if (message.is_will || (message.repeated && !subscribes(message.topic, number))) {
    return;
  }
  MessageNumber& newest = newest_[fmt::format("{} {} {}", message.publisher,
                                              static_cast<int>(message.qos), message.topic)];
  if (number >= newest) {
    newest = number;
  } else if (may_be_accepted_after(message, *ledger_->find(newest))) {
    times_.erase(newest);  // Its resend follows this message, and is still owed.
  } else {
    complain(fmt::format("got #{} after #{}", number, newest));
  }
}

std::string Session::judge() const {
  if (!complaint_.empty()) {
    return complaint_;
  }
  for (const auto& [number, times] : times_) {
    if (ledger_->find(number)->must_not_come) {
      return fmt::format("{} got the will #{}, whose client had said goodbye", name_, number);
    }
  }
  for (const MessageNumber number : owed_) {
    if (!times_.contains(number)) {
      return fmt::format("{} never got #{} ({} of {})", name_, number,
                         ledger_->find(number)->is_will ? "a will" : "acknowledged",
                         ledger_->find(number)->publisher);
    }
  }
  for (const auto& [topic, number] : owed_kept_) {
    const auto value = values_.find(topic);
    const MessageNumber found = value == values_.end() ? 0 : value->second;
    if (std::max(found, ledger_->removed(topic)) < number) {
      return fmt::format("{} subscribed to {} and got #{}, where #{} was retained", name_, topic,
                         found, number);
    }
  }
  return {};
}

void Session::complain(const std::string& what) {
  if (complaint_.empty()) {
    complaint_ = name_ + " " + what;
  }
}

// --- a shared group ------------------------------------------------------------------------------

std::shared_ptr<const access::Policy> rules_against(std::string_view client_id, bool has_others) {
  return *access::Policy::parse(fmt::format("deny client {} subscribe share/{}\n"
                                            "allow everyone any #\n",
                                            client_id, has_others ? "1" : "#"),
                                "rules");
}

void Group::promise(MessageNumber number, mqtt::Qos published) {
  if (number > kept_since_) {
    owed_.emplace(number, published);
  }
}

void Group::hear(MessageNumber number, mqtt::Qos qos) {
  heard_.insert(number);
  times_exactly_once_[number] += qos == mqtt::Qos::kExactlyOnce ? 1 : 0;
}

std::string Group::judge() const {
  for (const auto& [number, times] : times_exactly_once_) {
    if (times > 1) {
      return fmt::format("the group got #{} {} times at QoS 2", number, times);
    }
  }
  for (const auto& [number, published] : owed_) {
    const bool may_be_gone = has_clean_member_ && published == mqtt::Qos::kExactlyOnce;
    if (!heard_.contains(number) && !may_be_gone) {
      return fmt::format("nobody of the group got #{}", number);
    }
  }
  return {};
}

// --- the ledger ----------------------------------------------------------------------------------

MessageNumber Ledger::say(Message message) {
  messages_.push_back(std::move(message));
  const Message& said = messages_.back();
  if (said.removes) {
    kept_[said.topic].removed = last();
  }
  return last();
}

const Message* Ledger::find(MessageNumber number) const {
  return number == 0 || number > last() ? nullptr : &messages_[number - 1];
}

void Ledger::taken(MessageNumber number) {
  const Message& message = at(number);
  if (message.topic.starts_with(kSharedTopics) && message.qos != mqtt::Qos::kAtMostOnce) {
    group_.promise(number, message.qos);
  }
  if (taken_.insert(number).second) {
    for (Session& session : sessions_) {
      session.promise(number, number);
    }
  }
}

void Ledger::acknowledged(MessageNumber number) {
  taken(number);
  if (const std::string& topic = at(number).topic; topic.starts_with(kKeptTopics)) {
    Kept& kept = kept_[topic];
    kept.acknowledged = std::max(kept.acknowledged, number);
  }
}

void Ledger::process_ended() {
  for (MessageNumber number = 1; number <= last(); ++number) {
    at(number).may_be_gone = !taken_.contains(number);
  }
}

void Ledger::expect(MessageNumber number) {
  for (Session& session : sessions_) {
    session.expect(number);
  }
}

void Ledger::will_is_due(MessageNumber number, MessageNumber said) {
  for (Session& session : sessions_) {
    session.promise(number, said);
  }
}

std::map<std::string, MessageNumber> Ledger::kept(const std::string& filter) const {
  std::map<std::string, MessageNumber> found;
  for (const auto& [topic, kept] : kept_) {
    if (matches(filter, topic) && kept.acknowledged > kept.removed) {
      found[topic] = kept.acknowledged;
    }
  }
  return found;
}

MessageNumber Ledger::removed(const std::string& topic) const {
  const auto found = kept_.find(topic);
  return found == kept_.end() ? 0 : found->second.removed;
}

Session& Ledger::begin_session(std::string name, mqtt::Qos qos) {
  return sessions_.emplace_back(*this, std::move(name), qos);
}

void Ledger::end_session(Session& session) {
  if (complaint_.empty()) {
    complaint_ = session.complaint();
  }
  sessions_.remove_if([&](const Session& one) { return &one == &session; });
}

std::string Ledger::complaint() const {
  for (const Session& session : sessions_) {
    if (!session.complaint().empty()) {
      return session.complaint();
    }
  }
  return complaint_;
}

std::string Ledger::judge() const {
  // P-24: all sessions get the RETAIN messages of a topic in one order. A resend has two places in
  // it.
  std::set<std::pair<MessageNumber, MessageNumber>> neighbours;
  for (const Session& session : sessions_) {
    MessageNumber before = 0;
    for (const MessageNumber number : session.ordered()) {
      if (neighbours.contains({number, before})) {
        return fmt::format("sessions got #{} and #{} in both orders", before, number);
      }
      if (!find(number)->repeated) {
        neighbours.emplace(std::exchange(before, number), number);
      }
    }
  }
  for (const Session& session : sessions_) {
    if (std::string judgement = session.judge(); !judgement.empty()) {
      return judgement;
    }
  }
  return complaint_.empty() ? group_.judge() : complaint_;
}

}  // namespace godwit::node_sim
