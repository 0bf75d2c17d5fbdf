#include "broker/shard_server/leader/queue_guard.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "broker/access/rules/rule_set.h"
#include "broker/records/message_record.h"
#include "broker/shard_server/common/settings.h"

namespace godwit::shard_server {
namespace {

// Returns the message records that a command publishes.
std::string_view messages_in(const records::Command& command, const shard::Shard& shard) {
  if (const auto* batch = std::get_if<records::PublishBatch>(&command)) {
    return batch->messages;
  }
  if (const auto* slice = std::get_if<records::PublishSlice>(&command)) {
    return slice->batch.messages;
  }
  if (const auto* receive = std::get_if<records::Qos2Receive>(&command)) {
    return receive->message;
  }
  const auto* fire = std::get_if<records::WillFire>(&command);
  const records::DueWillRow* will = fire == nullptr ? nullptr : shard.wills().find(fire->will);
  return will == nullptr ? std::string_view() : will->message;
}

// Returns true if a rule of the grant denies the topic. No rule of the operator can overturn that.
bool grant_denies(const access::Subject& subject, mqtt::TopicName topic) {
  const access::Grant& grant = subject.principal.grant;
  if (grant.empty() || grant->is_superuser) {
    return false;
  }
  const auto* first = access::first_of_grant(subject, access::Action::kSubscribe, topic);
  return first != nullptr && !first->allow;
}

}  // namespace

void QueueGuard::set_policy(const access::Policy& policy) {
  policy_ = policy;
  restricted_.clear();
  knows_restricted_ = false;
}

void QueueGuard::follow(const shard::Effects& effects, shard::Sessions& sessions) {
  if (!knows_restricted_) {
    return;
  }
  for (const records::SessionNumber number : effects.regranted) {
    restricted_.erase(number);
    if (const auto* session = sessions.find(number)) {
      look_at_filters(*session, sessions);
    }
  }
  access::FilterBudget budget;
  for (const shard::Event& event : effects.events) {
    if (const auto* ended = std::get_if<shard::SessionEnded>(&event)) {
      restricted_.erase(ended->session);
    } else if (const auto* route = std::get_if<shard::RouteChanged>(&event)) {
      if (const auto* session = route->add ? sessions.find(route->session) : nullptr) {
        look_at(*session, route->filter, budget);
      }
    }
  }
}

void QueueGuard::look_at_all(shard::Sessions& sessions) {
  knows_restricted_ = true;
  sessions.for_each(
      [&](const shard::DurableSession& session) { look_at_filters(session, sessions); });
}

void QueueGuard::look_at_filters(const shard::DurableSession& session,
                                 const shard::Sessions& sessions) {
  access::FilterBudget budget;
  for (const records::Subscribe::One& one : sessions.subscriptions(session)) {
    if (shard::brings_messages(one)) {
      look_at(session, one.filter, budget);
    }
  }
}

void QueueGuard::look_at(const shard::DurableSession& session, std::string_view filter,
                         access::FilterBudget& budget) {
  const auto parsed = mqtt::TopicFilter::from_checked(filter);
  // A shared group skips members that may not see a message.
  if (parsed.is_shared() || session.is_connector() || restricted_.contains(session.number)) {
    return;
  }
  access::Principal principal{session.row.tenant, session.row.user_name, session.row.login.grant};
  if (policy_.authorize_filter({principal, session.row.client_id}, parsed, budget) !=
      access::FilterAccess::kAll) {
    restricted_.emplace(session.number, std::move(principal));
  }
}

void QueueGuard::judge(records::Entry& entry, shard::Shard& shard, bool may_lack_rules) {
  if (policy_.allows_all() && shard.sessions().grants().empty()) {
    return;
  }
  Verdicts verdicts{.denied = {}, .may_lack_rules = may_lack_rules};
  for (const records::Command& command : entry.commands) {
    const std::string_view messages = messages_in(command, shard);
    if (!messages.empty() && !knows_restricted_) {
      look_at_all(shard.sessions());
    }
    if (!restricted_.empty()) {
      judge_messages(messages, std::get_if<records::PublishSlice>(&command), shard.sessions(),
                     verdicts);
    }
  }
  for (auto& [topic, sessions] : verdicts.denied) {
    std::ranges::sort(sessions);
    entry.denials.push_back({topic, std::move(sessions)});
  }
}

void QueueGuard::judge_messages(std::string_view messages, const records::PublishSlice* slice,
                                shard::Sessions& sessions, Verdicts& verdicts) const {
  constexpr std::size_t kDenialBytes = 16;  // Upper bound for the tags and lengths.
  constexpr std::size_t kSessionBytes = 8;
  const auto denies = [&](const access::Subject& subject, mqtt::TopicName topic) {
    return verdicts.may_lack_rules ? grant_denies(subject, topic)
                                   : !policy_.authorize(subject, access::Action::kSubscribe, topic);
  };
  BigEndianReader reader(as_bytes(messages));
  while (reader.left() > 0) {
    const auto message = records::take_record(reader);
    if (!message) {
      return;  // The shard reports the unreadable record when it applies the entry.
    }
    const std::string_view topic = message->topic.text();
    if (!message->is_for_subscribers() || verdicts.denied.contains(topic)) {
      continue;
    }
    std::vector<records::SessionNumber> denied;
    const auto& receivers =
        slice == nullptr ? sessions.match(message->tenant, message->topic, 0)
                         : sessions.match(message->tenant, message->topic, 0, slice->sessions);
    for (const shard::Receiver& receiver : receivers) {
      const auto found = restricted_.find(receiver.session->number);
      if (found != restricted_.end() &&
          denies({found->second, receiver.session->row.client_id}, message->topic)) {
        denied.push_back(found->first);
      }
    }
    if (denied.empty()) {
      continue;
    }
    verdicts.bytes += kDenialBytes + topic.size() + denied.size() * kSessionBytes;
    if (verdicts.bytes > kDenialBytesMax) {
      return;
    }
    verdicts.denied.emplace(topic, std::move(denied));
  }
}

}  // namespace godwit::shard_server
