// Subscriptions, and the retained messages that they bring.
#include <algorithm>
#include <string_view>

#include "tests/model/reference.h"

namespace godwit::model {

using mqtt::PacketType;
using mqtt::ReasonCode;

// E-097: 3.1 knows no refusal.
std::uint8_t Reference::refusal_code(const Session& session, const SubscribeAction& subscribe) {
  switch (session.version) {
    case mqtt::ProtocolVersion::k5_0:
      return static_cast<std::uint8_t>(ReasonCode::kNotAuthorized);
    case mqtt::ProtocolVersion::k3_1_1:
      return 0x80;
    default:
      return static_cast<std::uint8_t>(subscribe.qos);
  }
}

void Reference::subscribe(std::size_t client, const SubscribeAction& subscribe) {
  Session& session = sessions_[client];
  speaks(session);
  // A filter without wildcards names one topic.
  const bool is_exact = kFilters[subscribe.filter].find_first_of("+#") == std::string_view::npos;
  const auto topic = std::ranges::find(kTopics, kFilters[subscribe.filter]);
  if (is_exact && !may_see(session, static_cast<TopicIndex>(topic - kTopics.begin()))) {
    say(session, {.type = PacketType::kSuback,
                  .packet_id = subscribe.packet_id,
                  .reason = refusal_code(session, subscribe)});
    return;
  }
  const bool is_new = !session.subscriptions.contains(subscribe.filter);
  session.subscriptions[subscribe.filter] = subscribe;
  say(session, {.type = PacketType::kSuback,
                .packet_id = subscribe.packet_id,
                .reason = static_cast<std::uint8_t>(subscribe.qos)});
  const bool wants = subscribe.retain_handling == mqtt::RetainHandling::kSend ||
                     (subscribe.retain_handling == mqtt::RetainHandling::kSendIfNew && is_new);
  Read read{.filter = subscribe.filter, .qos = subscribe.qos};
  read.identifiers = subscribe.identifier == 0 ? 0 : 1U << 4U * subscribe.identifier;
  // Reads in progress continue with the new options of the subscription.
  for (Read& other : session.reads) {
    if (other.filter == read.filter) {
      other.qos = read.qos;
      other.identifiers = read.identifiers;
      // The shard remembers these topics from the first of the reads on.
      read.seen_in_shard.insert(other.seen_in_shard.begin(), other.seen_in_shard.end());
    }
  }
  // A filter without wildcards needs no read if its topic has no retained message.
  if (!wants || (is_exact && !has_retained(subscribe.filter))) {
    return;
  }
  session.reads.push_back(std::move(read));
  read_retained(session);
}

bool Reference::has_retained(FilterIndex filter) const {
  return std::ranges::any_of(
      retained_, [&](const auto& one) { return takes(kFilters[filter], kTopics[one.first]); });
}

void Reference::unsubscribe(std::size_t client, FilterIndex filter, std::uint16_t id) {
  Session& session = sessions_[client];
  speaks(session);
  const bool existed = session.subscriptions.erase(filter) != 0;
  std::erase_if(session.reads, [&](const Read& read) { return read.filter == filter; });
  const auto reason =
      existed || !session.v5 ? ReasonCode::kSuccess : ReasonCode::kNoSubscriptionExisted;
  say(session, {.type = PacketType::kUnsuback,
                .packet_id = id,
                .reason = static_cast<std::uint8_t>(reason)});
}

// A front reads at most one message ahead of the client; through a shard, one slice (E-040).
void Reference::read_retained(Session& session) {
  session.takes_retained = session.takes_retained && !session.queue.empty();
  while (session.connection != kNoConnection && !session.talks && !session.reads.empty() &&
         (session.in_shard ? !session.takes_retained : session.queue.empty())) {
    if (go_on(session, session.reads.front())) {
      session.reads.pop_front();
    } else if (!session.in_shard) {
      return;
    }
  }
}

void Reference::end_talk(std::size_t client) {
  sessions_[client].talks = false;
  read_retained(sessions_[client]);
}

// The next connection's front knows only what the shard remembers: the filters that are not fully
// read, each once and at the position of its newest read, in sorted order.
void Reference::read_again(Session& session) {
  std::map<std::string_view, Read> again;
  for (Read& read : session.reads) {
    read.seen_live.clear();
    const std::string_view filter = kFilters[read.filter];
    again.insert_or_assign(filter, std::move(read));
  }
  session.reads.clear();
  for (auto& [filter, read] : again) {
    session.reads.push_back(std::move(read));
  }
}

bool Reference::go_on(Session& session, Read& read) {
  std::vector<TopicIndex> kept;
  for (std::size_t i = read.next; i < kTopics.size(); ++i) {
    const auto topic = static_cast<TopicIndex>(i);
    const auto found = retained_.find(topic);
    if (found != retained_.end() && !has_expired(found->second) &&
        takes(kFilters[read.filter], kTopics[topic])) {
      kept.push_back(topic);
    }
  }
  // A slice leaves half of a session's queue to what is published meanwhile.
  std::uint32_t rest = std::max(1U, limits_.queue_messages_max / 2);
  for (const TopicIndex topic : kept) {
    if (session.in_shard ? rest == 0 : !session.queue.empty()) {
      return false;
    }
    read.next = static_cast<TopicIndex>(topic + 1);
    Message message = retained_.at(topic);
    message.qos = std::min(message.qos, read.qos);
    if (read.seen_live.contains(topic)) {
      continue;
    }
    if (message.qos != mqtt::Qos::kAtMostOnce) {
      --rest;  // The front fills the slice without knowing what the shard will leave out.
      if (read.seen_in_shard.contains(topic)) {
        continue;
      }
    }
    message.identifiers = read.identifiers;
    deliver(session, message);
    session.takes_retained =
        session.takes_retained || (message.qos != mqtt::Qos::kAtMostOnce && !session.queue.empty());
  }
  return true;
}

}  // namespace godwit::model
