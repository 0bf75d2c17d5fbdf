// Accounts for every copy that a session, a connector or a backup is owed.

#include <fmt/format.h>
#include <algorithm>

#include "broker/shard_server/server/routes/drains.h"
#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

namespace {

// An early PUBACK may precede the commit by so much, also without tight limits.
constexpr Duration kEarlyAnswerLead = 5 * kTransit;

std::set<const Message*> live_in(const std::vector<Arrival>& arrivals) {
  std::set<const Message*> all;
  for (const Arrival& one : arrivals) {
    if (!one.is_retained && one.message != nullptr && one.topic == one.message->topic) {
      all.insert(one.message);
    }
  }
  return all;
}

class Losses {
 public:
  Losses(const History& history, Outcome& outcome) : history_(history), outcome_(outcome) {}

  void judge() {
    std::vector<std::pair<const Session*, const Message*>> missing;
    for (const Session& session : history_.sessions) {
      const std::set<const Message*> got = live_in(session.arrivals);
      note_delivered_wills(session);
      for (const Message& message : history_.messages) {
        if (!got.contains(&message) && !message.removes && message.topic != kSharedTopic &&
            session.cover(message, {message.sent()}).possible != 0) {
          missing.emplace_back(&session, &message);
        }
      }
      for (const Backup& backup : history_.backups) {
        if (backup.client == session.name()) {
          judge_backup(backup, session);
        }
      }
    }
    // A copy that has a second explanation takes its count last.
    std::stable_partition(missing.begin(), missing.end(),
                          [](const auto& one) { return !one.first->drops(); });
    std::stable_partition(missing.begin(), missing.end(), [&](const auto& one) {
      return !may_lose_count(*one.first, *one.second);
    });
    for (const auto& [session, message] : missing) {
      explain(*session, *message);
    }
    if (history_.connector) {
      judge_connector(*history_.connector);
    }
  }

 private:
  // A stopping node gives wills to its own subscribers before it knows whether they find room.
  void note_delivered_wills(const Session& session) {
    for (const Arrival& one : session.arrivals) {
      if (one.is_retained || one.message == nullptr || !one.message->is_will ||
          one.topic != one.message->topic) {
        continue;
      }
      const bool is_direct = one.qos == 0 || session.client->has("clean");
      if (!is_direct ||
          !history_.has(Trouble::kEnd, {one.at - kTransit, one.at}, bit(one.connection->place))) {
        delivered_wills_.insert(one.message);
      }
    }
  }

  // Returns the period in which the message is matched, or nothing if nobody was promised it.
  [[nodiscard]] std::optional<Period> promise_of(const Message& message) const {
    const Connection& connection = *message.attempts.front().connection;
    if (!message.is_will) {
      Period period{message.sent(), message.completed};
      if (message.is_answered_early()) {
        period.until = later(period.until, std::max(history_.lane_time(), kEarlyAnswerLead));
        period.until = history_.feels(Trouble::kFault, period) ? kNever : period.until;
      }
      return std::min(message.taken, message.completed) == kNever ? std::nullopt
                                                                  : std::optional(period);
    }
    if (connection.accepted == kNever || connection.ended == kNever || connection.said_goodbye) {
      return std::nullopt;
    }
    const Instant due =
        connection.ended + std::chrono::seconds(message.client().number("will_delay"));
    const bool is_calm = !history_.feels(Trouble::kFault, {connection.ended, due + kTransit});
    const bool is_back = connection.next != nullptr && connection.next->opened < due + kTransit;
    if (due > connection.ended && !message.client().has("clean") && (is_back || !is_calm)) {
      return std::nullopt;  // MQTT-3.1.3-9
    }
    return Period{is_calm ? connection.ended - kTransit : connection.opened, connection.fenced()};
  }

  void explain(const Session& session, const Message& message) {
    const auto period = promise_of(message);
    const int floor = period ? session.cover(message, *period).floor : kNoQos;
    if (floor == kNoQos || period->from > session.ended) {
      return;
    }
    const bool is_direct = std::min(floor, message.qos) == 0;
    if ((is_direct ? may_miss_direct(session, message, *period)
                   : may_miss_stored(session, message, *period)) ||
        outcome_.excuses(Excuse::kRetainedWillWaits, has_left_queue(session, message, *period))) {
      return;
    }
    outcome_.find(is_direct ? "lost-at-qos-0" : "lost",
                  fmt::format("{} never got {}#{} of {} on {}", session.name(),
                              message.is_will ? "the will " : "", message.number,
                              message.client().word(0), message.topic));
  }

  // The will was parked for the lost shard of its topic. The session has unsubscribed since, or
  // lowered its subscription to QoS 0, for which nothing is queued.
  [[nodiscard]] bool has_left_queue(const Session& session, const Message& will,
                                    Period period) const {
    return will.is_will && will.retain && period.until != kNever &&
           std::ranges::any_of(history_.troubles, [&](const Trouble& one) {
             return one.kind == Trouble::kNoLeader && one.period.meets({period.until}) &&
                    (one.shards & bit(history_.shard_of(will.topic))) != 0 &&
                    session.cover(will, {period.from, later(one.period.until, kTransit)}).floor < 1;
           });
  }

  // Returns whether the routes of a resumed session may still be on their way to the publisher.
  [[nodiscard]] bool may_precede_routes(const Connection& connection, Instant sent,
                                        Bits path) const {
    const bool is_one_node = path == bit(connection.place);
    if (is_one_node && history_.plan.line.number("threads") <= 1) {
      return false;
    }
    const auto is_meanwhile = [&](const ShortTick& one) {
      return one.place == connection.place && connection.accepted < one.at && one.at < sent;
    };
    const Duration hop =
        history_.plan.tick *
        (is_one_node ? 1 + std::ranges::count_if(history_.short_ticks, is_meanwhile) : 8);
    // The events of one tick differ by nanoseconds.
    return connection.accepted + hop + history_.plan.tick / 10 > sent;
  }

  bool may_miss_direct(const Session& session, const Message& message, Period period) {
    const bool outlasts_a_drain = !history_.was_alone && period.until != kNever &&
                                  period.until > period.from + shard_server::Drains::kPatience;
    period.until = later(period.until, kTransit);
    const auto connection = std::ranges::find_if(session.connections, [&](const Connection* one) {
      return one->accepted < period.from && one->ended >= period.until;
    });
    const Cover cover = session.cover(message, period);
    if (connection == session.connections.end() || cover.floor == kNoQos) {
      return true;  // QoS 0 is for connected subscribers.
    }
    Bits path = bit((*connection)->place);
    for (const Attempt& attempt : message.attempts) {
      path |= bit(attempt.connection->place);
    }
    const bool may_be_stored = message.qos > 0 && cover.changes_way();
    const bool has_just_come =
        may_precede_routes(**connection, period.from, path) &&
        session.cover(message, {(*connection)->opened, period.until}).floor != kNoQos;
    if (outcome_.excuses(Excuse::kRoutesFollow, has_just_come)) {
      return true;
    }
    path = may_be_stored || message.is_will ? kAll : path;
    return outcome_.excuses(Excuse::kLostAtQos0,
                            history_.feels(Trouble::kFault | Trouble::kNoLeader, period, path)) ||
           outcome_.excuses(Excuse::kDrainEnds, may_be_stored && outlasts_a_drain) ||
           (may_be_stored ? may_miss_stored(session, message, {period.from})
                          : is_will_without_room(message, period));
  }

  bool may_miss_stored(const Session& session, const Message& message, Period period) {
    // A will takes its count only if nothing else explains it.
    return may_miss_accepted(session, message, period) || is_will_without_room(message, period);
  }

  bool is_will_without_room(const Message& message, Period period) {
    return outcome_.excuses(
        Excuse::kWillWithoutRoom,
        message.is_will && history_.feels(Trouble::kFullDisk, period) &&
            has_refusing_receiver(message) && !delivered_wills_.contains(&message) &&
            (!counted_wills_.insert(&message).second || take_count("queue_full")));
  }

  bool may_miss_accepted(const Session& session, const Message& message, Period period) {
    if (is_lost_with_its_process(message, period)) {
      return true;
    }
    if (session.client->has("letters") && session.ended == kNever && reads_letters(message)) {
      // A message that expires on its way to the session is only counted.
      if (const bool is_letter =
              has_letter(message, "queue_full") || has_letter(message, "expired");
          is_letter || !message.expires) {
        return is_letter;
      }
    }
    const Instant passed = passed_at(session, message);
    if (session.ended != kNever && passed == kNever) {
      // A paused client learns late that its session has ended. No copy is made after that end.
      const bool is_stored_in_time = period.until < session.ended - kTransit &&
                                     !history_.has(Trouble::kNoLeader | Trouble::kDelay,
                                                   {period.from - kTransit, session.ended},
                                                   bit(session.connections.back()->place));
      return outcome_.excuses(Excuse::kSessionEnded, !is_stored_in_time || session.drops() ||
                                                         message.expires ||
                                                         take_count("session_ended")) ||
             outcome_.excuses(Excuse::kUncounted, may_lose_count(session, message));
    }
    // The quarter allows for a fast clock. After a restart, a shard follows the wall clock (P-14).
    const bool may_expire =
        message.expires && (passed > message.sent() + Duration(*message.expires) * 3 / 4 ||
                            may_lose_count(session, message));
    return outcome_.excuses(Excuse::kExpired, may_expire && take_count("expired")) ||
           outcome_.excuses(Excuse::kQueueFull, session.drops() && take_count("queue_full")) ||
           ((may_expire || session.drops()) &&
            outcome_.excuses(Excuse::kUncounted, may_lose_count(session, message)));
  }

  [[nodiscard]] bool has_refusing_receiver(const Message& message) const {
    return std::ranges::any_of(history_.sessions, [&](const Session& one) {
      return one.client->has("refuses") && one.cover(message.topic, {kBegin}).possible != 0;
    });
  }

  // A leader may end between the commit of a drop and its count.
  [[nodiscard]] bool may_lose_count(const Session& session, const Message& message) const {
    return history_.has(Trouble::kEnd, {message.sent(), passed_at(session, message)});
  }

  bool is_lost_with_its_process(const Message& message, Period period) {
    return outcome_.excuses(Excuse::kEarlyAnswer, history_.may_end_with_process(message, period));
  }

  bool take_count(const std::string& reason) {
    std::size_t& left = unused_counts_[reason];
    return left > 0 && left-- > 0;
  }

  // Returns when the session has got a later message that had to follow this one.
  [[nodiscard]] static Instant passed_at(const Session& session, const Message& message) {
    const auto found = std::ranges::find_if(session.arrivals, [&](const Arrival& one) {
      const Message* other = one.message;
      return other != nullptr && !one.is_retained && one.qos > 0 && !other->is_will &&
             other->topic == message.topic && other->qos == message.qos &&
             other->attempts.front().connection == message.attempts.back().connection &&
             !(message.is_answered_early() && other->is_resent()) &&
             other->sent() > message.attempts.back().sent;
    });
    return message.is_will || found == session.arrivals.end() ? kNever : found->at;
  }

  [[nodiscard]] bool reads_letters(const Message& message) const {
    return std::ranges::any_of(history_.sessions, [&](const Session& one) {
      return one.cover(std::string(kLetterTopics), {message.sent()}).floor > 0;
    });
  }

  bool has_letter(const Message& message, std::string_view reason) {
    const std::string topic = fmt::format("{}{}/{}", kLetterTopics, reason, message.topic);
    const bool has_come = std::ranges::any_of(history_.sessions, [&](const Session& session) {
      return std::ranges::any_of(session.arrivals, [&](const Arrival& one) {
        return one.message == &message && one.topic == topic;
      });
    });
    outcome_.counts["judged dead letters"] += has_come ? 1 : 0;
    return has_come;
  }

  // A message is committed soon unless there is trouble, and no later fault may lose it.
  void judge_queued_qos0(const Connector& connector, const Message& message) {
    const Period way{message.sent(), later(message.completed, history_.lane_time())};
    if (message.completed == kNever || message.sent() < connector.subscribed || message.is_will ||
        message.expires || message.removes || !reads_letters(message) ||
        history_.feels(Trouble::kFault | Trouble::kNoLeader | Trouble::kFullDisk, way)) {
      return;
    }
    ++outcome_.counts["judged queued messages of QoS 0"];
    if (connector.stored.contains(message.payload()) || has_letter(message, "rejected")) {
      return;
    }
    if (std::size_t& counted = unused_counts_["qos0_not_queued"]; counted > 0) {
      --counted;
    } else {
      outcome_.find("lost-by-connector",
                    fmt::format("the target never got #{} of QoS 0", message.number));
    }
  }

  void judge_connector(const Connector& connector) {
    for (const Message& message : history_.messages) {
      if (connector.queues_qos0 && message.topic == connector.topic && message.qos == 0) {
        judge_queued_qos0(connector, message);
      }
      if (message.topic != connector.topic || message.taken == kNever ||
          message.sent() < connector.subscribed || !reads_letters(message)) {
        continue;
      }
      ++outcome_.counts["judged messages of connectors"];
      if (!connector.stored.contains(message.payload()) && !has_letter(message, "rejected") &&
          !is_lost_with_its_process(message, *promise_of(message))) {
        outcome_.find("lost-by-connector", fmt::format("the target never got #{}", message.number));
      }
    }
  }

  void judge_backup(const Backup& backup, const Session& session) {
    ++outcome_.counts["judged backups"];
    std::vector<Arrival> all = backup.arrivals;
    std::ranges::copy_if(session.arrivals, std::back_inserter(all),
                         [&](const Arrival& one) { return one.connection->opened < backup.began; });
    const std::set<const Message*> got = live_in(all);
    for (const Message& message : history_.messages) {
      if (message.taken < backup.began && !message.expires && !got.contains(&message) &&
          session.cover(message, {message.sent()}).floor > 0 &&
          !outcome_.excuses(
              Excuse::kEarlyAnswerInBackup,
              message.is_answered_early() && promise_of(message)->until > backup.began)) {
        outcome_.find("lost-by-backup", fmt::format("the backup lacks #{}", message.number));
      }
      if (message.qos == 2 &&
          std::ranges::count(backup.arrivals, &message, &Arrival::message) > 1) {
        outcome_.find("repeated-by-backup",
                      fmt::format("the backup has #{} twice", message.number));
      }
    }
  }

  const History& history_;
  Outcome& outcome_;
  std::set<const Message*> delivered_wills_;
  std::set<const Message*> counted_wills_;  // A will without room counts once for all subscribers.
  std::map<std::string, std::size_t> unused_counts_ = history_.dropped;
};

}  // namespace

void judge_losses(const History& history, Outcome& outcome) { Losses(history, outcome).judge(); }

}  // namespace godwit::cluster_sim
