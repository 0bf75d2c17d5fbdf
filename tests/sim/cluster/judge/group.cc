// Judges the one shared group. Its members never unsubscribe.

#include <fmt/format.h>
#include <algorithm>

#include "tests/sim/cluster/judge/judge.h"

namespace godwit::cluster_sim {

namespace {

class Group {
 public:
  Group(const History& history, Outcome& outcome) : history_(history), outcome_(outcome) {
    for (const Session& session : history.sessions) {
      if (session.cover(std::string(kSharedTopic), {kBegin}).possible != 0) {
        members_.push_back({&session, session.client->number("window", UINT16_MAX)});
      }
    }
  }

  void judge(const Message& message) {
    std::size_t copies = 0;
    std::size_t exactly_once = 0;
    Period period{message.sent(), message.sent()};
    bool is_owed = false;
    bool is_early = false;  // A member has got it before its SUBACK, which no shard remembers.
    for (const Member& member : members_) {
      is_owed = is_owed || is_kept_for(*member.session, message, message.sent()) ||
                is_inherited_from(*member.session, message);
      for (const Arrival& one : member.session->arrivals) {
        if (one.message == &message) {
          ++copies;
          exactly_once += one.qos == message.qos && one.qos != 1 ? 1 : 0;
          is_early = is_early || one.qos < std::min(message.qos, 1);
          period.until = std::max(period.until, one.at);
        }
      }
    }
    if (copies > 1 &&
        !outcome_.excuses(
            Excuse::kRepeatAtQos1,
            exactly_once <= 1 &&
                copies <= (message.qos == 1 || is_early ? message.attempts.size() : 1) *
                              (1 + interruptions(period)))) {
      outcome_.find("repeated-in-group",
                    fmt::format("the group got #{} {} times", message.number, copies));
    }
    if (copies == 0 && is_owed && message.taken != kNever && !may_be_lost(message)) {
      outcome_.find("lost-in-group", fmt::format("nobody of the group got #{}", message.number));
    }
  }

 private:
  struct Member {
    const Session* session = nullptr;
    std::size_t window = 0;  // It can take so many further messages with it.
  };

  [[nodiscard]] static bool is_kept_for(const Session& member, const Message& message, Instant at) {
    return !member.client->has("clean") && member.cover(message, {at}).floor > 0;
  }

  // A cluster stores the queue of clean members too. It lasts if a persistent member comes in time.
  [[nodiscard]] bool is_inherited_from(const Session& first, const Message& message) const {
    if (!history_.plan.line.has("parts") || history_.plan.nodes == 1 ||
        !first.client->has("clean") || first.client->has("memory") ||
        first.cover(message, {message.sent()}).floor <= 0) {
      return false;
    }
    // The session has surely lasted until then.
    const Connection& its = *first.connections.back();
    if (its.ended == kNever || its.ended < message.sent() || its.is_closed_by_broker ||
        history_.feels(Trouble::kFault, {its.opened, its.ended}, bit(its.place))) {
      return false;
    }
    return std::ranges::any_of(members_, [&](const Member& heir) {
      return is_kept_for(*heir.session, message, its.ended);
    });
  }

  // Counts the connections of members whose end may have caused a resend in this period.
  [[nodiscard]] std::size_t interruptions(Period period) const {
    std::size_t count = 0;
    for (const Member& member : members_) {
      for (const Connection* one : member.session->connections) {
        const bool has_fault = one->ended != kNever && history_.feels(Trouble::kFault, period);
        count +=
            period.meets({has_fault ? one->opened : one->ended - kTransit, one->ended}) ? 1U : 0U;
      }
    }
    return count;
  }

  // A node applies its rules also to a connection that the client gives up before the CONNACK.
  [[nodiscard]] bool may_lose_rights(const Session& member, const Message& message) const {
    return std::ranges::any_of(history_.connections, [&](const Connection& one) {
      return one.client == member.client && one.fenced() > message.sent() &&
             history_.has(Trouble::kRules, {one.opened, one.fenced()}, bit(one.place),
                          bit(history_.shard_of(member.name())));
    });
  }

  // MQTT-4.8.2-5
  bool may_be_lost(const Message& message) {
    if (outcome_.excuses(Excuse::kEarlyAnswer,
                         history_.may_end_with_process(message, {message.sent()}))) {
      return true;
    }
    for (Member& member : members_) {
      const Session& session = *member.session;
      const bool has_ended =
          session.ended != kNever && session.connections.back()->fenced() > message.sent();
      if (message.qos == 2 && (session.cover(message, {kBegin}).possible & bit(2)) != 0 &&
          member.window > 0 && (has_ended || may_lose_rights(session, message))) {
        member.window -= has_ended && !session.client->has("v3") ? 1U : 0U;
        return outcome_.excuses(Excuse::kMemberTookIt);
      }
    }
    return false;
  }

  const History& history_;
  Outcome& outcome_;
  std::vector<Member> members_;
};

}  // namespace

void judge_group(const History& history, Outcome& outcome) {
  Group group(history, outcome);
  for (const Message& message : history.messages) {
    if (message.topic == kSharedTopic) {
      group.judge(message);
    }
  }
}

}  // namespace godwit::cluster_sim
