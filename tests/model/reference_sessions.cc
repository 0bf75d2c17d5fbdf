// Connections, sessions, wills and time.
#include <algorithm>

#include "tests/model/reference.h"

namespace godwit::model {

using mqtt::PacketType;
using mqtt::ReasonCode;
using std::chrono::milliseconds;
using std::chrono::seconds;

void Reference::say(const Session& session, const Heard& heard) {
  heard_[session.connection].push_back(heard);
}

std::vector<Heard> Reference::take_heard(std::size_t connection) {
  return std::exchange(heard_[connection], {});
}

// Returns the number of the will that the takeover publishes; 0 means none.
std::uint32_t Reference::take_over(Session& session, bool goes_on) {
  // The will is due now, unless it has a delay and the session continues (MQTT-3.1.3-9).
  const bool is_due = goes_on && session.will && session.will->delay_seconds == 0;
  const std::uint32_t number = is_due ? session.will->message.number : 0;
  if (session.v5) {
    say(session, {.type = PacketType::kDisconnect,
                  .reason = static_cast<std::uint8_t>(ReasonCode::kSessionTakenOver)});
  }
  close(session);
  if (is_due) {
    publish_will(session);  // The next connection begins after all subscribers have the will.
  }
  return number;
}

void Reference::begin(Session& session, const ConnectAction& connect) {
  const bool v5 = mqtt::is_v5(connect.version);
  session.version = connect.version;
  session.v5 = v5;
  session.expiry = v5                    ? connect.session_expiry_seconds
                   : connect.clean_start ? 0
                                         : kSessionNeverExpires;
  session.expires = session.will_due = session.keep_alive_due = kNever;
  session.keep_alive.reset();
  if (connect.keep_alive_seconds != 0) {
    session.keep_alive = milliseconds(connect.keep_alive_seconds * 1500);
    speaks(session);
  }
  if (connect.will) {
    session.will = Will{.message = {.topic = connect.will->topic,
                                    .number = connect.will->number,
                                    .qos = connect.will->qos,
                                    .retain = connect.will->retain,
                                    .expiry_seconds = connect.will->expiry_seconds},
                        .delay_seconds = connect.will->delay_seconds};
  }
  session.limit = std::min(connect.receive_maximum, limits_.send_window_max);
  session.connection = heard_.size();
  heard_.emplace_back();
  client_of_.push_back(connect.client);
  closed_.push_back(false);
}

void Reference::connect(const ConnectAction& connect) {
  Session& session = sessions_[connect.client];
  const bool goes_on = session.exists && session.expiry != 0 && !connect.clean_start;
  std::uint32_t will_of_former = 0;
  if (session.connection != kNoConnection) {
    will_of_former = take_over(session, goes_on);
  }
  if (goes_on) {
    session.will.reset();
  } else if (session.exists) {
    end_session(session);
  }
  begin(session, connect);
  session.exists = true;
  session.in_shard = limits_.has_nodes() || goes_on || session.expiry != 0;
  const bool can_be_told = connect.version != mqtt::ProtocolVersion::k3_1;  // E-095
  say(session, {.type = PacketType::kConnack, .session_present = goes_on && can_be_told});
  if (will_of_former != 0) {
    former_wills_[session.connection] = will_of_former;
  }
  resume(session);
}

void Reference::resume(Session& session) {
  session.qos2_left = session.received_qos2;
  session.takes_retained = !session.reads.empty();  // Until the queue is empty.
  read_again(session);
  for (Sent& sent : session.window) {
    sent.repeat_due = true;
    sent.uses_quota = false;
  }
  pump(session);
  read_retained(session);
}

bool Reference::may_miss(std::size_t connection, const Heard& heard) const {
  if (heard.type != PacketType::kPublish || heard.qos != mqtt::Qos::kAtMostOnce) {
    return false;
  }
  const auto will = former_wills_.find(connection);
  return (limits_.has_nodes() && closed_[connection]) ||
         (will != former_wills_.end() && will->second == heard.number);
}

void Reference::lose(std::size_t client) {
  Session& session = sessions_[client];
  close(session);
  go_offline(session);
}

void Reference::leave(std::size_t client, bool keep_will,
                      std::optional<std::uint32_t> session_expiry_seconds) {
  Session& session = sessions_[client];
  if (session_expiry_seconds) {
    session.expiry = *session_expiry_seconds;
  }
  if (!keep_will) {
    session.will.reset();
  }
  lose(client);
}

void Reference::expel(std::size_t client, ReasonCode reason) {
  Session& session = sessions_[client];
  if (session.v5) {
    say(session, {.type = PacketType::kDisconnect, .reason = static_cast<std::uint8_t>(reason)});
  }
  lose(client);
}

void Reference::speaks(Session& session) const {
  if (session.keep_alive) {
    session.keep_alive_due = now_ + *session.keep_alive;
  }
}

void Reference::ping(std::size_t client) {
  speaks(sessions_[client]);
  say(sessions_[client], {.type = PacketType::kPingresp});
}

void Reference::close(Session& session) {
  closed_[session.connection] = true;
  session.connection = kNoConnection;
  session.keep_alive_due = kNever;
}

void Reference::go_offline(Session& session) {
  if (session.expiry == 0) {
    end_session(session);
    return;
  }
  if (session.expiry != kSessionNeverExpires) {
    session.expires = now_ + seconds(session.expiry);
  }
  if (session.will && session.will->delay_seconds == 0) {
    publish_will(session);
  } else if (session.will) {
    session.will_due = now_ + seconds(session.will->delay_seconds);
  }
}

void Reference::end_session(Session& session) {
  // The session does not receive its own will, because its subscriptions end first.
  session.subscriptions.clear();
  if (session.will) {
    publish_will(session);
  }
  lost_ += std::ssize(session.queue) + std::ranges::count(session.window, false, &Sent::released);
  session = Session{};
}

void Reference::publish_will(Session& session) {
  const Will will = *std::exchange(session.will, std::nullopt);
  session.will_due = kNever;
  if (may_publish(number_of(session), will.message.topic)) {  // E-021
    spread(will, session);
  }
}

void Reference::spread(const Will& will, const Session& session) {
  Message message = will.message;
  message.received = now_;
  spread(message, &session);
  if (message.retain && message.number != 0) {
    retained_[message.topic] = message;  // Even beyond the limit: there is no client to refuse.
  }
}

Instant Reference::due(const Session& session) {
  return std::min({session.expires, session.will_due, session.keep_alive_due});
}

Reference::Session* Reference::next_due(Instant until, bool& together) {
  Session* next = nullptr;
  for (Session& session : sessions_) {
    if (due(session) > until) {
      continue;
    }
    together = together || (next != nullptr && due(*next) >= due(session) - limits_.lateness &&
                            due(*next) <= due(session) + limits_.lateness);
    if (next == nullptr || due(session) < due(*next)) {
      next = &session;
    }
  }
  return next;
}

bool Reference::advance_to(Instant now) {
  bool together = false;
  while (Session* session = next_due(now, together)) {
    if (together) {
      return false;
    }
    now_ = last_due_ = due(*session);
    come_due(*session);
  }
  now_ = now;
  return !is_unclear_;
}

Instant Reference::clear_at() const {
  Instant clear = last_due_ + limits_.lateness;
  for (const Session& session : sessions_) {
    if (due(session) < now_ + limits_.lateness) {
      clear = due(session) + limits_.lateness;
    }
  }
  return clear;
}

void Reference::come_due(Session& session) {
  if (now_ >= session.keep_alive_due) {
    expel(number_of(session), ReasonCode::kKeepAliveTimeout);
  } else if (now_ >= session.expires) {
    end_session(session);
  } else {
    publish_will(session);
  }
}

}  // namespace godwit::model
