// Decides which sessions get a message, when, and how often.
#include <algorithm>

#include "tests/model/reference.h"

namespace godwit::model {

using mqtt::PacketType;
using mqtt::Qos;
using mqtt::ReasonCode;

void Reference::publish(std::size_t client, const PublishAction& publish) {
  Session& session = sessions_[client];
  speaks(session);
  if (const ReasonCode refusal = refusal_of(client, publish); refusal != ReasonCode::kSuccess) {
    refuse(session, publish, refusal);
    return;
  }
  const bool repeated =
      publish.qos == Qos::kExactlyOnce && session.received_qos2.contains(publish.packet_id);
  if (publish.qos == Qos::kExactlyOnce) {
    session.received_qos2.insert(publish.packet_id);
    session.qos2_left.erase(publish.packet_id);
  }
  for (Read& read : session.reads) {
    if (publish.retain && (!repeated || session.in_shard)) {
      read.seen_live.insert(publish.topic);  // Also if No Local keeps it from this client.
    }
  }
  if (!repeated) {
    spread({.topic = publish.topic,
            .number = publish.number,
            .qos = publish.qos,
            .retain = publish.retain,
            .expiry_seconds = session.v5 ? publish.expiry_seconds : std::nullopt,
            .received = now_},
           &session);
  }
  if (publish.qos != Qos::kAtMostOnce) {
    say(session,
        {.type = publish.qos == Qos::kAtLeastOnce ? PacketType::kPuback : PacketType::kPubrec,
         .packet_id = publish.packet_id});
  }
}

// Gives one copy to each session that has a matching subscription (section 4.7; E-064).
void Reference::spread(const Message& message, const Session* publisher) {
  for (Session& session : sessions_) {
    Message copy = message;
    copy.retain = false;
    copy.qos = Qos::kAtMostOnce;
    bool wanted = false;
    for (const auto& [filter, subscription] : session.subscriptions) {
      if (!takes(kFilters[filter], kTopics[message.topic]) ||
          (subscription.no_local && &session == publisher)) {
        continue;
      }
      wanted = true;
      copy.qos = std::max(copy.qos, std::min(message.qos, subscription.qos));
      copy.retain = copy.retain || (message.retain && subscription.retain_as_published);
      if (subscription.identifier != 0) {
        copy.identifiers += 1U << 4U * subscription.identifier;
      }
    }
    if (wanted && message.retain) {
      for (Read& read : session.reads) {
        // The front does not note a message that comes through the shard.
        const bool is_from_shard = session.in_shard && copy.qos != Qos::kAtMostOnce;
        if (!is_from_shard) {
          read.seen_live.insert(message.topic);
        } else if (may_see(session, message.topic) || sends_at_once(session)) {
          read.seen_in_shard.insert(message.topic);  // A shard denies only what it would queue.
        }
      }
    }
    if (wanted && may_see(session, message.topic)) {
      deliver(session, copy);
    }
  }
  if (!message.retain) {
    return;
  }
  if (message.number == 0) {
    retained_.erase(message.topic);
  } else if (can_retain(message.topic)) {
    retained_[message.topic] = message;
  }
}

bool Reference::can_retain(TopicIndex topic) {
  std::erase_if(retained_, [&](const auto& one) { return has_expired(one.second); });
  return retained_.contains(topic) || retained_.size() < limits_.retained_messages_max;
}

void Reference::keep(const PublishAction& publish) {
  retained_[publish.topic] = {.topic = publish.topic,
                              .number = publish.number,
                              .qos = publish.qos,
                              .retain = true,
                              .expiry_seconds = publish.expiry_seconds,
                              .received = now_};
}

ReasonCode Reference::refusal_of(std::size_t client, const PublishAction& publish) {
  const Session& session = sessions_[client];
  const bool is_repeat =
      publish.qos == Qos::kExactlyOnce && session.received_qos2.contains(publish.packet_id);
  // With a session in a shard, even a resent publish is checked by the rules, which may be new.
  if (!may_publish(client, publish.topic) && (session.in_shard || !is_repeat)) {
    return ReasonCode::kNotAuthorized;
  }
  const bool is_one_more = publish.retain && publish.number != 0;
  return is_one_more && publish.qos != Qos::kAtMostOnce && !is_repeat && !can_retain(publish.topic)
             ? ReasonCode::kQuotaExceeded
             : ReasonCode::kSuccess;
}

void Reference::refuse(Session& session, const PublishAction& publish, ReasonCode reason) {
  if (publish.qos == Qos::kAtMostOnce) {
    return;
  }
  if (publish.qos == Qos::kExactlyOnce) {
    session.received_qos2.erase(publish.packet_id);
    session.qos2_left.erase(publish.packet_id);
  }
  // 3.x gets a plain acknowledgement (MQTT311-3.3.5-2).
  say(session,
      {.type = publish.qos == Qos::kAtLeastOnce ? PacketType::kPuback : PacketType::kPubrec,
       .packet_id = publish.packet_id,
       .reason = session.v5 ? static_cast<std::uint8_t>(reason) : std::uint8_t{0}});
}

void Reference::deliver(Session& session, const Message& message) {
  // A retained message that comes through a shard is checked when it is sent.
  if (!may_see(session, message.topic) && (!session.in_shard || message.qos == Qos::kAtMostOnce)) {
    return;
  }
  if (message.qos == Qos::kAtMostOnce) {
    if (session.connection != kNoConnection) {
      say(session, as_heard(session, message));
    }
  } else if (sends_at_once(session)) {
    send(session, message);
  } else {
    session.queue.push_back(message);
    if (session.queue.size() > limits_.queue_messages_max) {
      session.queue.pop_front();  // The oldest message is dropped.
      ++lost_;
    }
  }
}

void Reference::send(Session& session, const Message& message) {
  if (!may_see(session, message.topic)) {
    return;  // The rules have changed since it was queued.
  }
  session.window.push_back({.message = message, .order = session.next_order++, .uses_quota = true});
  say(session, as_heard(session, message));
}

bool Reference::has_expired(const Message& message) {
  const Instant expires = message.expires();
  is_unclear_ = is_unclear_ || (expires != kNever && expires > now_ - limits_.lateness &&
                                expires < now_ + limits_.lateness);
  return now_ >= expires;
}

Heard Reference::as_heard(const Session& session, const Message& message) const {
  Heard heard{.type = PacketType::kPublish,
              .qos = message.qos,
              .retain = message.retain,
              .topic = message.topic,
              .number = message.number};
  if (session.v5) {
    heard.identifiers = message.identifiers;
    if (message.expiry_seconds) {
      const auto waited = std::chrono::duration_cast<std::chrono::seconds>(now_ - message.received);
      const auto seconds = static_cast<std::uint32_t>(waited.count());
      heard.expiry = *message.expiry_seconds - std::min(seconds, *message.expiry_seconds);
    }
  }
  return heard;
}

std::size_t Reference::quota_used(const Session& session) {
  return static_cast<std::size_t>(
      std::ranges::count_if(session.window, [](const Sent& sent) { return sent.uses_quota; }));
}

bool Reference::has_room(const Session& session) {
  const bool repeats_first =
      std::ranges::any_of(session.window, [](const Sent& sent) { return sent.repeat_due; });
  // Messages of the last connection that lack their PUBCOMP use no quota, but a shard bounds them.
  const bool is_crowded = session.window.size() >= 2 * std::size_t{session.limit};
  return !repeats_first && !is_crowded && quota_used(session) < session.limit;
}

bool Reference::sends_at_once(const Session& session) {
  return session.connection != kNoConnection && session.queue.empty() && has_room(session);
}

// Packets are resent in the order of their last steps; a shard sends PUBRELs before any PUBLISH.
Reference::Sent* Reference::next_to_repeat(Session& session) {
  const auto place = [&](const Sent& sent) { return std::pair(!sent.released, sent.order); };
  Sent* next = nullptr;
  for (Sent& sent : session.window) {
    if (sent.repeat_due && (next == nullptr || place(sent) < place(*next))) {
      next = &sent;
    }
  }
  return next;
}

// Resends unacknowledged packets first, and then sends queued messages (section 4.4, 4.6).
void Reference::pump(Session& session) {
  if (session.connection == kNoConnection) {
    return;
  }
  while (true) {
    Sent* oldest = next_to_repeat(session);
    if (oldest == nullptr) {
      break;
    }
    if (oldest->released) {
      say(session, {.type = PacketType::kPubrel, .packet_id = oldest->id});
    } else {
      if (quota_used(session) >= session.limit) {
        return;
      }
      if (!may_see(session, oldest->message.topic)) {
        session.window.erase(session.window.begin() + (oldest - session.window.data()));
        continue;
      }
      oldest->uses_quota = true;
      Heard heard = as_heard(session, oldest->message);
      heard.dup = true;
      heard.packet_id = oldest->id;
      say(session, heard);
    }
    oldest->repeat_due = false;
  }
  while (!session.queue.empty() && has_room(session)) {
    const Message first = session.queue.front();
    session.queue.pop_front();
    if (has_expired(first)) {
      ++lost_;
    } else {
      send(session, first);
    }
  }
}

void Reference::acknowledge(std::size_t client, PacketType type, std::uint16_t id, bool refused) {
  Session& session = sessions_[client];
  speaks(session);
  constexpr auto kNotFound = static_cast<std::uint8_t>(ReasonCode::kPacketIdentifierNotFound);
  if (type == PacketType::kPubrel) {
    const bool known = session.received_qos2.erase(id) != 0;
    session.qos2_left.erase(id);
    say(session, {.type = PacketType::kPubcomp,
                  .packet_id = id,
                  .reason = known || !session.v5 ? std::uint8_t{0} : kNotFound});
    return;
  }
  const auto sent = std::ranges::find(session.window, id, &Sent::id);
  if (sent == session.window.end()) {
    if (type == PacketType::kPubrec && !refused) {
      say(session, {.type = PacketType::kPubrel,
                    .packet_id = id,
                    .reason = session.v5 ? kNotFound : std::uint8_t{0}});
    }
    return;
  }
  const bool is_qos1 = sent->message.qos == Qos::kAtLeastOnce;
  const bool fits = type == PacketType::kPuback   ? is_qos1
                    : type == PacketType::kPubrec ? !is_qos1
                                                  : sent->released;
  if (!fits) {
    expel(client, ReasonCode::kProtocolError);
    return;
  }
  if (type == PacketType::kPubrec && !(refused && !sent->released)) {
    if (!std::exchange(sent->released, true)) {
      sent->order = session.next_order++;
    }
    say(session, {.type = PacketType::kPubrel, .packet_id = id});
    return;
  }
  session.window.erase(sent);
  pump(session);
  read_retained(session);
}

std::vector<Reference::InFlight> Reference::in_flight(std::size_t client) const {
  std::vector<InFlight> all;
  for (const Sent& sent : sessions_[client].window) {
    if (!sent.repeat_due) {
      all.push_back({sent.id, sent.message.qos, sent.released});
    }
  }
  return all;
}

bool Reference::is_too_many(std::size_t client, std::uint16_t qos2_id) const {
  const Session& session = sessions_[client];
  const bool counts_again = session.qos2_left.contains(qos2_id);
  return session.v5 && (counts_again || !session.received_qos2.contains(qos2_id)) &&
         session.received_qos2.size() >= limits_.receive_maximum + session.qos2_left.size();
}

bool Reference::name_first_sending(std::size_t connection, std::uint16_t id) {
  Session& session = sessions_[client_of_[connection]];
  const auto unnamed = std::ranges::find(session.window, std::uint16_t{0}, &Sent::id);
  if (unnamed == session.window.end()) {
    return closed_[connection];  // Its session may have ended since.
  }
  if (id == 0 || is_in_flight(connection, id)) {
    return false;
  }
  unnamed->id = id;
  return true;
}

bool Reference::is_in_flight(std::size_t connection, std::uint16_t id) const {
  const Session& session = sessions_[client_of_[connection]];
  return std::ranges::count(session.window, id, &Sent::id) != 0;
}

}  // namespace godwit::model
