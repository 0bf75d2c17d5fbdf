#include "tests/sim/cluster/judge/register.h"

#include <algorithm>

#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

Register::Register(const History& history, const std::string& topic)
    : writes_{{.period = {Instant(), Instant()}, .may_remove = true}} {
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
    const Period period{message.sent(), later(message.completed, 2 * kTransit)};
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
                         {one.sent, is_answered ? message.completed : one.connection->fenced()},
                         is_answered,
                         message.removes});
    }
  }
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
      const bool follows_in_stream =
          write.connection != nullptr && other.connection == write.connection &&
          other.message->qos == write.message->qos && write.period.from < other.period.from;
      return other.has_happened && other.period.until < read.from &&
             !may_explain(other, value, read) &&
             (write.period.until < other.held_at || follows_in_stream);
    });
    if (next == writes_.end()) {
      return nullptr;
    }
    replacement = next->message;
  }
  return replacement;
}

}  // namespace godwit::cluster_sim
