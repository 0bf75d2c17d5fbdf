#include "tests/sim/cluster/judge/register.h"

#include <algorithm>

#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

Register::Register(const History& history, const std::string& topic)
    : history_(history), writes_{{.period = {Instant(), Instant()}, .may_remove = true}} {
  for (const Message& message : history.messages) {
    if (message.retain && message.topic == topic) {
      add(history, message);
    }
  }
}

void Register::add(const History& history, const Message& message) {
  const Connection* last = message.attempts.back().connection;
  if (message.is_will) {
    writes_.push_back({&message, nullptr, {message.sent()}});
  } else if (message.qos == 0) {
    // It is stored a moment later, and without room it removes the previous one (MQTT311-3.3.1-7).
    const Period period{message.sent(), later(message.completed, history.lane_time())};
    const bool lacks_room = history.plan.line.has("retained") || history.plan.line.has("narrow") ||
                            history.feels(Trouble::kFullDisk, period);
    const bool is_sure = period.until != kNever && !history.feels(Trouble::kFault, period);
    writes_.push_back({&message, last, is_sure ? period : Period{period.from},
                       is_sure && !lacks_room, message.removes || lacks_room});
  } else if (message.qos == 2) {
    writes_.push_back({&message,
                       message.is_resent() ? nullptr : last,
                       {message.sent(), message.completed},
                       message.completed != kNever,
                       message.removes});
  } else {
    for (const Attempt& one : message.attempts) {
      const bool is_answered = one.connection == last && message.completed != kNever;
      writes_.push_back({&message,
                         one.connection,
                         {one.sent, is_answered ? message.completed : end_of(message, one)},
                         is_answered,
                         message.removes});
    }
  }
}

// P-27: after a fault, the cutoff may reach the shard only with the client's next write.
Instant Register::end_of(const Message& message, const Attempt& attempt) const {
  const Instant fenced = attempt.connection->fenced();
  if (history_.plan.room == 1 || !history_.feels(Trouble::kFault, {attempt.sent, fenced})) {
    return fenced;
  }
  Instant end = kNever;
  for (const Message& one : history_.messages) {
    if (one.topic == message.topic && one.retain && one.qos > 0 &&
        &one.client() == &message.client() && (&one == &message || one.sent() > fenced)) {
      end = std::min(end, one.completed);
    }
  }
  return end;
}

bool Register::follows(const Write& later, const Write& write) const {
  if (write.connection == nullptr || later.connection == nullptr ||
      write.period.from >= later.period.from) {
    return false;
  }
  const bool is_ordered = !history_.is_below_level_4(write.period.from);
  if (later.connection == write.connection) {
    return later.message->qos == write.message->qos || is_ordered;
  }
  if (later.connection->client == write.connection->client) {
    return write.message->qos == 1 || (write.message->qos == 0 && is_ordered);
  }
  return write.message->qos == 0 && is_ordered && reacts_to(later, write);
}

// P-28: the writer had got that value at QoS 0, or a later one of the same connection.
bool Register::reacts_to(const Write& later, const Write& write) const {
  const auto shows_it = [&](const Arrival& one) {
    return one.connection == later.connection && one.at < later.period.from &&
           one.topic == write.message->topic && one.message != nullptr && one.message->retain &&
           one.message->qos == 0 && one.message->attempts.back().connection == write.connection &&
           one.message->sent() >= write.period.from;
  };
  return std::ranges::any_of(history_.sessions, [&](const Session& session) {
    return session.client == later.connection->client &&
           std::ranges::any_of(session.arrivals, shows_it);
  });
}

bool Register::may_explain(const Write& write, const Message* value, Period read) {
  return write.period.from < read.until &&
         (value == nullptr ? write.may_remove : write.message == value);
}

void Register::note_read(const Message* value, Period read) {
  const auto explains = [&](const Write& write) { return may_explain(write, value, read); };
  if (value != nullptr && value->qos > 0 && std::ranges::count_if(writes_, explains) == 1) {
    Write& write = *std::ranges::find_if(writes_, explains);
    write.has_happened = true;
    write.period.until = std::min(write.period.until, read.until);
    write.held_at = std::max(write.held_at, read.from);
  }
}

const Message* Register::replacement_of(const Message* value, Period read) const {
  const Message* replacement = nullptr;
  for (const Write& write : writes_) {
    if (!may_explain(write, value, read)) {
      continue;
    }
    const auto next = std::ranges::find_if(writes_, [&](const Write& other) {
      return other.has_happened && other.period.until < read.from &&
             !may_explain(other, value, read) &&
             (write.period.until < other.held_at || follows(other, write));
    });
    if (next == writes_.end()) {
      return nullptr;
    }
    replacement = next->message;
  }
  return replacement;
}

}  // namespace godwit::cluster_sim
