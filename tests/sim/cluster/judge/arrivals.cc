// Judges each message that has reached a session: its right to come, its number, and its place.

#include <fmt/format.h>
#include <algorithm>
#include <tuple>

#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

namespace {

// A will takes its place at the end of its connection.
Instant place_in_stream(const Message& message) {
  return message.is_will ? message.attempts.front().connection->ended : message.sent();
}

class Arrivals {
 public:
  Arrivals(const History& history, const Session& session, Outcome& outcome)
      : history_(history), session_(session), outcome_(outcome) {}

  void judge(const Arrival& arrival) {
    judge_right(arrival);
    if (arrival.message->is_will) {
      judge_will(arrival);
    }
    if (arrival.is_retained || arrival.topic == kSharedTopic) {
      return;
    }
    std::vector<const Arrival*>& before = copies_[{arrival.message, arrival.qos > 0}];
    if (before.empty()) {
      judge_order(arrival);
      judge_ways(arrival);
    } else {
      judge_repeat(arrival, before);
    }
    before.push_back(&arrival);
  }

 private:
  void find(const char* kind, const Arrival& arrival, std::string_view what) {
    outcome_.find(kind,
                  fmt::format("{} got #{} {}", session_.name(), arrival.message->number, what));
  }

  // A SUBSCRIBE that raises the QoS may end No Local before the old QoS, so the topic counts too.
  [[nodiscard]] bool changes_way(const Message& message, Period period) const {
    return session_.cover(message, period).changes_way() ||
           session_.cover(message.topic, period).changes_way();
  }

  void judge_right(const Arrival& arrival) {
    const Message& message = *arrival.message;
    const Period period{arrival.is_retained ? kBegin : message.sent(), arrival.at};
    const Bits possible = (arrival.is_retained ? session_.cover(message.topic, period)
                                               : session_.cover(message, period))
                              .possible;
    const Bits from_its_qos = possible >> static_cast<unsigned>(arrival.qos);
    const bool is_granted = arrival.qos <= message.qos &&
                            (arrival.qos == message.qos ? from_its_qos : from_its_qos & 1U) != 0;
    const bool is_changing = arrival.qos == 0 && possible != 0 && changes_way(message, period);
    if (!is_granted && !outcome_.excuses(Excuse::kBothWays, is_changing) &&
        !outcome_.excuses(Excuse::kFirstMember,
                          arrival.topic == kSharedTopic && arrival.qos == 0 && possible != 0 &&
                              (session_.cover(message, period).floor == kNoQos ||
                               history_.has(Trouble::kRules, period)))) {
      find("not-subscribed", arrival,
           fmt::format("at QoS {}, without such a subscription or right", arrival.qos));
    }
    if (arrival.is_retained && !message.retain) {
      find("wrong-message", arrival, "as a retained message");
    }
    // A group whose members have QoS 0 gets the first attempt before any shard has it.
    if (message.refused != kNever && (message.qos == 2 || !message.is_resent()) &&
        !outcome_.excuses(Excuse::kUnacknowledged, message.is_resent() && arrival.qos == 0 &&
                                                       message.topic == kSharedTopic)) {
      find("refused-and-delivered", arrival, "although it was refused");  // P-6
    }
  }

  void judge_will(const Arrival& arrival) {
    const Connection& its = *arrival.message->attempts.front().connection;
    const Duration delay =
        std::chrono::seconds(its.client->has("clean") ? 0 : its.client->number("will_delay"));
    const Instant ended = std::min(its.ended, its.socket_closed);
    if (ended == kNever || (arrival.at + kTransit < ended + delay &&
                            !history_.feels(Trouble::kFault, {its.opened, arrival.at}))) {
      find("early-will", arrival, "before that will was due");
    }
    // A refusal that closes the connection also discards the DISCONNECT behind it.
    if (its.goodbye_heard == kNever || history_.plan.line.has("narrow") ||
        history_.has(Trouble::kRefusal, {its.ended - kTransit, its.goodbye_heard},
                     bit(its.place))) {
      return;
    }
    // MQTT-3.1.2-10
    const Period leaving{its.ended, its.goodbye_heard + kTransit};
    const bool is_overtaken = its.next != nullptr && its.next->ended < leaving.until;
    if (!outcome_.excuses(Excuse::kConnectOvertakes, is_overtaken) &&
        !outcome_.excuses(
            Excuse::kGoodbyeLost,
            history_.feels(Trouble::kFault | Trouble::kNoLeader, leaving, bit(its.place),
                           bit(history_.shard_of(its.client->word(0)))))) {
      find("will-after-disconnect", arrival, "although its client had sent DISCONNECT");
    }
  }

  void judge_ways(const Arrival& arrival) {
    const Message& message = *arrival.message;
    if (copies_.contains({&message, arrival.qos == 0}) &&
        !outcome_.excuses(Excuse::kBothWays, changes_way(message, {message.sent(), arrival.at}))) {
      find("repeated", arrival, "at QoS 0 and above");
    }
  }

  // The copy has come from the node of the will's connection, after that node began to stop.
  [[nodiscard]] bool is_will_during_stop(const Arrival& copy) const {
    const std::size_t place = copy.message->attempts.front().connection->place;
    return copy.message->is_will && copy.qos == 0 && copy.connection->place == place &&
           history_.has(Trouble::kEnd, {copy.at, copy.at}, bit(place));
  }

  // Each attempt at QoS 1 makes a copy. A copy is resent once on each connection, under its id.
  void judge_repeat(const Arrival& arrival, const std::vector<const Arrival*>& before) {
    const Message& message = *arrival.message;
    std::vector<Arrival> copies;
    const auto is_new_copy = [&](const Arrival* one) {
      const auto first = std::ranges::find_if(copies, [&](const Arrival& copy) {
        return one->dup && one->qos == 1 && copy.packet_id == one->packet_id &&
               copy.connection != one->connection;
      });
      const bool is_new = first == copies.end();
      (is_new ? copies.emplace_back() : *first) = *one;
      return is_new;
    };
    std::ranges::for_each(before, is_new_copy);
    const bool is_new = is_new_copy(&arrival);
    const std::size_t attempts = message.qos == 1 ? message.attempts.size() : 1;
    const bool follows_stop = before.size() == 1 && is_will_during_stop(*before.front());
    if (!outcome_.excuses(Excuse::kRepeatAtQos1, copies.size() <= attempts) &&
        !outcome_.excuses(Excuse::kWillInSlowStop,
                          follows_stop && before.front()->connection == arrival.connection) &&
        !(arrival.qos == 0 && before.front()->connection != arrival.connection &&
          std::cmp_less(std::ranges::count(before, arrival.connection, &Arrival::connection),
                        attempts) &&
          (outcome_.excuses(Excuse::kWillAtStop,
                            follows_stop || (message.is_will &&
                                             before.back()->connection->is_closed_by_broker)) ||
           outcome_.excuses(Excuse::kLateRetainedAtQos0, message.retain)))) {
      find("repeated", arrival, fmt::format("{} times", before.size() + 1));
    }
    const Message* newest = newest_[stream_of(arrival)];
    if (is_new && message.retain && arrival.qos > 0 && newest != nullptr && newest->retain &&
        newest->sent() > message.attempts.back().sent &&
        !outcome_.excuses(Excuse::kBelowLevel4, may_be_late(history_, message))) {
      find("swapped", arrival, fmt::format("again after #{}", newest->number));
    }
  }

  // P-22
  void judge_order(const Arrival& arrival) {
    const Message& message = *arrival.message;
    if (message.is_will && message.attempts.front().connection->accepted == kNever) {
      return;  // The client does not know when this connection was open.
    }
    const Message*& newest = newest_[stream_of(arrival)];
    if (newest == nullptr || place_in_stream(message) > place_in_stream(*newest)) {
      newest = &message;
    } else if (!may_swap(arrival, *newest)) {
      find(arrival.qos > 0 ? "swapped" : "swapped-at-qos-0", arrival,
           fmt::format("after #{}", newest->number));
    }
  }

  bool may_swap(const Arrival& arrival, const Message& later) {
    const Message& message = *arrival.message;
    const Period period{message.sent(), arrival.at};
    const bool has_fault = history_.feels(Trouble::kFault, period);
    const bool is_resent_behind = message.attempts.back().sent > later.sent();
    const bool may_lack_first = arrival.qos == 0 || session_.drops() || message.expires ||
                                session_.cover(message, period).floor < 1;
    return outcome_.excuses(Excuse::kRefusalSwaps,
                            is_resent_behind && !message.client().has("v3") &&
                                may_have_missed_refusal(history_, message)) ||
           outcome_.excuses(Excuse::kUnacknowledged,
                            (is_resent_behind && message.qos == 1 && may_lack_first) ||
                                (later.is_will && message.taken > place_in_stream(later))) ||
           outcome_.excuses(Excuse::kEarlyAnswerLate,
                            message.is_answered_early() && has_fault &&
                                (later.is_will || later.attempts.back().connection !=
                                                      message.attempts.front().connection)) ||
           outcome_.excuses(Excuse::kMixedRetain,
                            message.retain != later.retain &&
                                (arrival.qos == 0 || message.completed == kNever)) ||
           outcome_.excuses(Excuse::kLateRetainedAtQos0,
                            message.retain && arrival.qos == 0 && has_fault) ||
           outcome_.excuses(Excuse::kBelowLevel4,
                            arrival.qos > 0 && may_be_late(history_, message));
  }

  using Stream = std::tuple<const Line*, std::string_view, int, bool>;
  [[nodiscard]] static Stream stream_of(const Arrival& one) {
    return {&one.message->client(), one.topic, one.message->qos, one.qos > 0};
  }

  const History& history_;
  const Session& session_;
  Outcome& outcome_;
  // In both keys, the flag says whether the copy came from the session's queue.
  std::map<std::pair<const Message*, bool>, std::vector<const Arrival*>> copies_;
  std::map<Stream, const Message*> newest_;
};

}  // namespace

bool may_have_missed_refusal(const History& history, const Message& message) {
  return std::any_of(message.attempts.begin(), message.attempts.end() - 1, [&](const Attempt& one) {
    return history.has(Trouble::kRefusal, {one.sent, one.connection->fenced()},
                       bit(one.connection->place));
  });
}

bool may_be_late(const History& history, const Message& message) {
  return !message.is_will && std::ranges::any_of(message.attempts, [&](const Attempt& one) {
    const Connection& its = *one.connection;
    // The next connection has then waited for the lease of this one.
    return history.is_below_level_4(one.sent) && its.ended < message.completed &&
           history.has(Trouble::kNoLeader, {one.sent, its.fenced()}, bit(its.place)) &&
           history.has(Trouble::kDelay, {one.sent, its.fenced()}, bit(its.place));
  });
}

void judge_arrivals(const History& history, Outcome& outcome) {
  for (const Session& session : history.sessions) {
    Arrivals arrivals(history, session, outcome);
    for (const Arrival& arrival : session.arrivals) {
      if (arrival.message != nullptr && !arrival.topic.starts_with(kLetterTopics)) {
        arrivals.judge(arrival);
      }
    }
  }
}

}  // namespace godwit::cluster_sim
