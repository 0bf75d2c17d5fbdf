// Judges what the broker has refused, and what it should have refused.

#include <fmt/format.h>
#include <algorithm>

#include "broker/session/limits.h"
#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

namespace {

// A node that stood still or was cut off goes by what it last knew of the disks.
bool may_recall_full_disk(const History& history, std::size_t place, Period period) {
  return std::ranges::any_of(history.troubles, [&](const Trouble& one) {
    return one.kind == Trouble::kDelay && (one.places & bit(place)) != 0 &&
           one.period.meets({period.from - kTransit, period.until}) &&
           history.has(Trouble::kFullDisk, {one.period.from - kTransit, one.period.from});
  });
}

bool has_cause_to_refuse(const History& history, const Message& message, const Attempt& attempt,
                         Instant until) {
  const Period period{attempt.sent, until};
  if ((message.retain && !message.removes && history.plan.line.has("retained")) ||
      (message.topic == kSharedTopic && history.plan.line.has("refuses")) ||
      history.feels(Trouble::kFullDisk, period) ||
      may_recall_full_disk(history, attempt.connection->place, period)) {
    return true;
  }
  Bits needed = message.topic == kSharedTopic ? kAll : 0;
  needed |= message.retain ? bit(history.shard_of(message.topic)) : 0;
  needed |=
      history.connector && history.connector->topic == message.topic ? history.connector->shard : 0;
  for (const Session& session : history.sessions) {
    // A route lasts until its shard has ended the subscription.
    const bool has_route = std::ranges::any_of(session.changes, [&](const Change& one) {
      return one.qos > 0 && one.period.from < until && matches(one.filter, message.topic);
    });
    if (has_route && session.client->has("refuses")) {
      return true;
    }
    needed |= has_route ? bit(history.shard_of(session.name())) : 0;
  }
  // Three nodes get witnesses too, if a former one is still attached at level 3 or higher. It may
  // have left before the level rose.
  return (history.plan.room > 3 || (history.has_former_node && history.ordered_since != kNever)) &&
         history.feels(Trouble::kNoLeader, period, bit(attempt.connection->place), needed);
}

bool has_publish_to_refuse(const History& history, const Connection& connection) {
  return std::ranges::any_of(history.messages, [&](const Message& message) {
    const auto attempt = std::ranges::find(message.attempts, &connection, &Attempt::connection);
    return attempt != message.attempts.end() && message.qos > 0 &&
           message.taken > connection.ended &&
           has_cause_to_refuse(history, message, *attempt, connection.ended);
  });
}

// A node loses its lease on routes if its retained messages keep a SUBSCRIBE waiting for a second.
bool has_slow_retained(const History& history, const Connection& connection) {
  const auto is_slow = [&](const Message& one) {
    const auto waits_here = [&](const Attempt& attempt) {
      return attempt.connection->place == connection.place && attempt.sent < connection.ended &&
             one.taken >
                 std::max(attempt.sent + std::chrono::seconds(1), connection.ended - kTransit);
    };
    return one.retain && one.qos > 0 && !one.is_will && one.refused == kNever &&
           std::ranges::any_of(one.attempts, waits_here);
  };
  return history.plan.line.has("tight") && std::ranges::any_of(history.messages, is_slow);
}

// With tight limits, a publish may wait for seconds without any fault.
bool has_backlog_throughout(const History& history, Period period) {
  return history.plan.line.has("tight") &&
         std::ranges::any_of(history.messages, [&](const Message& one) {
           return one.qos > 0 && !one.is_will && !one.attempts.empty() && one.taken != kNever &&
                  one.attempts.back().sent < period.from && one.taken > period.until;
         });
}

Instant first_arrival(const History& history, const Message& message) {
  Instant first = kNever;
  for (const Session& session : history.sessions) {
    const auto arrival = std::ranges::find(session.arrivals, &message, &Arrival::message);
    first = arrival == session.arrivals.end() ? first : std::min(first, arrival->at);
  }
  return first;
}

// A CONNACK waits for the publishes of the client's former connections (P-22). With tight limits,
// these can take until the session deadline without any fault.
bool has_waited_for_own_backlog(const History& history, const Connection& connection) {
  const Instant due = connection.opened + session::SessionLimits().session_deadline;
  const auto is_ahead = [&](const Message& one) {
    if (one.qos == 0 || one.is_will || one.attempts.empty() || &one.client() != connection.client ||
        one.sent() > connection.opened || one.completed < connection.opened) {
      return false;
    }
    const Instant arrived = first_arrival(history, one);
    return arrived != kNever && arrived > due - 2 * kTransit;
  };
  return history.plan.line.has("tight") && connection.accepted == kNever &&
         connection.ended >= due && std::ranges::any_of(history.messages, is_ahead);
}

// An earlier CONNECT of the client may reach its shard after this one.
bool may_be_overtaken(const History& history, const Connection& connection) {
  return std::ranges::any_of(history.connections, [&](const Connection& one) {
    return one.client == connection.client && one.opened < connection.opened &&
           one.accepted == kNever &&
           (one.opened + kTransit > connection.opened ||
            history.feels(Trouble::kFault, {one.opened, one.opened + kTransit}) ||
            has_backlog_throughout(history, {one.opened, connection.opened}));
  });
}

// A shard is down for a node that knows no leader of it, or whose link to the leader brings no
// lease.
bool may_be_lost_for_others(const History& history, const Connection& connection) {
  const Bits shard = bit(history.shard_of(connection.client->word(0)));
  const Period period{connection.ended - kTransit, connection.ended};
  const auto is_down = [&](std::size_t place, std::size_t leader) {
    return history.has(Trouble::kNoLeader, period, bit(place), shard) ||
           (place != leader && std::ranges::any_of(history.troubles, [&](const Trouble& one) {
              return one.kind == Trouble::kDelay && one.places == (bit(place) | bit(leader)) &&
                     one.period.meets(period);
            }));
  };
  int most = 0;
  for (std::size_t leader = 0; leader < history.plan.places(); ++leader) {
    int nodes = 0;
    for (std::size_t place = 0; place < history.plan.places(); ++place) {
      nodes += is_down(place, leader) ? 1 : 0;
    }
    most = std::max(most, nodes);
  }
  return history.plan.room > 3 && most >= 3;
}

bool has_cause_to_close(const History& history, const Connection& connection, Outcome& outcome) {
  using enum mqtt::ReasonCode;
  const Period period{connection.accepted == kNever ? connection.opened : connection.ended,
                      connection.ended};
  const Bits place = bit(connection.place);
  const auto may_be = [&](mqtt::ReasonCode reason) {
    return connection.reason.value_or(reason) == reason;
  };
  const bool is_unavailable = may_be(kServerBusy) || may_be(kServerUnavailable);
  // A CONNECT also waits for the client's former node, and for the receivers of its will.
  const bool has_fault = history.feels(Trouble::kFault | Trouble::kNoLeader, period,
                                       connection.accepted == kNever ? kAll : place);
  return (may_be(kServerShuttingDown) && history.feels(Trouble::kEnd, period, place)) ||
         ((is_unavailable || may_be(kKeepAliveTimeout)) && has_fault) ||
         (is_unavailable &&
          (history.plan.line.has("narrow") || has_publish_to_refuse(history, connection))) ||
         outcome.excuses(Excuse::kBelowLevel4, history.is_below_level_4(connection.opened) &&
                                                   may_be(kServerBusy) &&
                                                   has_slow_retained(history, connection)) ||
         outcome.excuses(
             Excuse::kOpenBehindBacklog,
             may_be(kServerUnavailable) && has_waited_for_own_backlog(history, connection)) ||
         outcome.excuses(Excuse::kLostForOthers,
                         is_unavailable && may_be_lost_for_others(history, connection)) ||
         outcome.excuses(Excuse::kStaleConnect, (is_unavailable || may_be(kSessionTakenOver)) &&
                                                    may_be_overtaken(history, connection));
}

bool has_passed_full_disks(const History& history, const Message& message) {
  return std::ranges::all_of(message.attempts, [&](const Attempt& attempt) {
    return std::ranges::any_of(history.troubles, [&](const Trouble& one) {
      return one.kind == Trouble::kFullDisk && one.places == bit(attempt.connection->place) &&
             one.period.from < attempt.sent && message.taken < one.period.until;
    });
  });
}

// Each front may add a topic beyond the limit of each thread (ADR 0021). Wills always have a place.
void judge_retained_limit(const History& history, Outcome& outcome) {
  const Line& plan = history.plan.line;
  if (!plan.has("retained") || history.plan.room > 1 || history.limits_lifted != kNever) {
    return;
  }
  const auto kept = std::ranges::count_if(history.sessions.back().arrivals, [](const Arrival& one) {
    return one.is_retained && !one.topic.starts_with("will/");
  });
  const std::size_t threads = plan.number("threads", 1);
  if (static_cast<std::size_t>(kept) > (plan.number("retained") + threads) * threads) {
    outcome.find("limit-passed", fmt::format("{} topics are retained", kept));
  }
}

}  // namespace

void judge_answers(const History& history, Outcome& outcome) {
  judge_retained_limit(history, outcome);
  for (const Message& message : history.messages) {
    if (message.refused != kNever &&
        !has_cause_to_refuse(history, message, message.attempts.back(), message.refused)) {
      outcome.find("refused-without-cause", fmt::format("#{} was refused", message.number));
    }
    if (message.taken != kNever && has_passed_full_disks(history, message)) {
      outcome.find("limit-passed", fmt::format("#{} was accepted on a full disk", message.number));
    }
  }
  for (const Connection& connection : history.connections) {
    if (connection.is_closed_by_broker && !has_cause_to_close(history, connection, outcome)) {
      outcome.find(
          "closed-without-cause",
          fmt::format(
              "node {} closed {} at {} ms: {}", connection.place, connection.client->word(0),
              (connection.ended - kBegin) / std::chrono::milliseconds(1),
              connection.reason ? mqtt::reason_code_name(*connection.reason) : "no reason"));
    }
  }
}

}  // namespace godwit::cluster_sim
