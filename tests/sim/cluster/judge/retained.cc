// Judges the reads of each retained topic, and what its subscribers end on.

#include <fmt/format.h>
#include <algorithm>

#include "tests/sim/cluster/judge/judge.h"
#include "tests/sim/cluster/judge/register.h"

namespace godwit::cluster_sim {

namespace {

std::string value_text(const Message* value) {
  return value == nullptr ? "nothing" : fmt::format("#{}", value->number);
}

// The client drops a resend at QoS 2, so one at QoS 1 may seem to come after a later message.
bool is_resend(const Session& session, const Arrival& arrival) {
  return arrival.dup && std::ranges::any_of(session.arrivals, [&](const Arrival& one) {
           return one.at < arrival.at && one.packet_id == arrival.packet_id &&
                  one.message == arrival.message;
         });
}

class RetainedTopic {
 public:
  RetainedTopic(const History& history, const std::string& topic, Outcome& outcome)
      : history_(history), topic_(topic), outcome_(outcome) {
    for (const Message& message : history.messages) {
      if (message.topic == topic) {
        messages_.push_back(&message);
      }
    }
  }

  void judge() {
    std::ranges::for_each(history_.sessions, [&](const Session& one) { note_reads(one); });
    for (const Backup& backup : history_.backups) {
      const auto found = std::ranges::find(backup.arrivals, topic_, &Arrival::topic);
      if (topic_.starts_with("kept/")) {
        reads_.push_back({"the backup",
                          found == backup.arrivals.end() ? nullptr : found->message,
                          {backup.began}});
      }
    }
    const Read* last = nullptr;
    for (const Read& read : reads_) {
      judge_read(read);
      if (read.period.from > history_.healed && std::exchange(last, &read) != nullptr &&
          kept_ != read.value) {
        outcome_.find(
            "nodes-keep-different-values",
            fmt::format("{} is {} and {}", topic_, value_text(kept_), value_text(read.value)));
      }
      kept_ = last == nullptr ? nullptr : last->value;
    }
    const bool is_a_state = std::ranges::all_of(
        messages_, [](const Message* one) { return one->retain && one->qos > 0; });
    for (const Session& session : history_.sessions) {
      judge_sequence(session);
      judge_one_way(session);
      if (is_a_state && last != nullptr) {
        judge_end(session);
      }
    }
  }

 private:
  struct Read {
    std::string by;
    const Message* value = nullptr;
    Period period;
  };

  // Returns the last SUBSCRIBE for the topic after which the session has stayed subscribed, or
  // null.
  [[nodiscard]] const Change* lasting_subscription(const Session& session) const {
    const auto found =
        std::find_if(session.changes.rbegin(), session.changes.rend(), [&](const Change& one) {
          return one.qos > 0 && one.period.until != kNever && matches(one.filter, topic_);
        });
    const bool is_plain = std::ranges::none_of(session.changes, [&](const Change& one) {
      return matches(one.filter, topic_) &&
             (one.qos == 0 || one.no_local ||
              (one.qos == kNoQos && found != session.changes.rend() &&
               one.period.from > found->period.from));
    });
    return found != session.changes.rend() && is_plain && session.ended == kNever &&
                   !session.drops()
               ? &*found
               : nullptr;
  }

  void note_reads(const Session& session) {
    const auto first = std::ranges::find_if(session.changes, [&](const Change& one) {
      return one.qos != kNoQos && matches(one.filter, topic_);
    });
    if (first == session.changes.end()) {
      return;
    }
    bool has_any = false;
    for (const Arrival& one : session.arrivals) {
      has_any = has_any || one.topic == topic_;
      if (one.topic == topic_ && one.is_retained) {
        reads_.push_back({session.name(), one.message, {first->period.from, one.at}});
        // A node alone shows a value before it is on its disk.
        if (!history_.was_alone) {
          register_.note_read(one.message, reads_.back().period);
        }
      }
    }
    const Change* lasting = lasting_subscription(session);
    if (!has_any && lasting != nullptr && !may_be_cut_off(session, *lasting)) {
      reads_.push_back({session.name(), nullptr, {lasting->period.from}});
    }
  }

  // A value at QoS 0 is not sent again if the connection ends before the client has read it.
  bool may_be_cut_off(const Session& session, const Change& subscription) {
    const auto may_be_read = [&](const Message* one) {
      return one->qos == 0 && one->retain && !one->removes &&
             one->sent() < session.connections.back()->opened &&
             register_.replacement_of(one, {subscription.period.from}) == nullptr;
    };
    return outcome_.excuses(Excuse::kOnlyConnected,
                            session.connections.back()->opened > subscription.period.from &&
                                std::ranges::any_of(messages_, may_be_read));
  }

  [[nodiscard]] bool is_late(const Message* value) const {
    return std::ranges::any_of(messages_, [&](const Message* one) {
      return (value == nullptr ? one->removes : one == value) && may_be_late(history_, *one);
    });
  }

  void judge_read(const Read& read) {
    ++outcome_.counts["judged reads of retained messages"];
    const Message* replacement = register_.replacement_of(read.value, read.period);
    if (replacement == nullptr ||
        outcome_.excuses(
            Excuse::kBelowLevel4,
            is_late(read.value) || (replacement->completed == kNever && is_late(replacement)))) {
      return;
    }
    outcome_.find("stale-read", fmt::format("{} read {} on {}, after #{} was kept", read.by,
                                            value_text(read.value), topic_, replacement->number));
  }

  // P-10: no read brings an older value than has come. P-24: live values have one order.
  void judge_sequence(const Session& session) {
    std::vector<const Message*> seen;
    for (const Arrival& one : session.arrivals) {
      const Message* message = one.message;
      if (one.topic != topic_ || message == nullptr || !message->retain || message->is_will ||
          message->is_resent() || one.qos == 0) {
        continue;
      }
      if (one.is_retained) {
        if (!seen.empty() && !one.dup) {
          judge_step_back(session, one, *seen.back());
        }
      } else if (std::ranges::count(seen, message) == 0) {
        std::ranges::for_each(seen, [&](const Message* before) { note_order(*before, *message); });
        seen.push_back(message);
      }
    }
  }

  // P-10: with one subscription, a session's queue gets a value either live or by the read.
  void judge_one_way(const Session& session) {
    const auto is_for_topic = [&](const Change& one) { return matches(one.filter, topic_); };
    const Change* lasting = lasting_subscription(session);
    // A node has one kind of read for some time after a rise.
    if (history_.was_alone || history_.plan.line.has("level") || lasting == nullptr ||
        history_.is_below_level_4(lasting->period.from) ||
        std::ranges::count_if(session.changes, is_for_topic) > 1) {
      return;
    }
    std::map<const Message*, bool> was_read;
    for (const Arrival& one : session.arrivals) {
      if (one.topic == topic_ && one.message != nullptr && one.qos > 0 &&
          !one.message->is_resent() &&
          was_read.emplace(one.message, one.is_retained).first->second != one.is_retained) {
        outcome_.find("read-and-live",
                      fmt::format("{} got #{} both ways", session.name(), one.message->number));
      }
    }
  }

  void note_order(const Message& first, const Message& second) {
    if (orders_.emplace(first.number, second.number).second &&
        orders_.contains({second.number, first.number}) &&
        !is_unordered(std::min(first.sent(), second.sent()))) {
      outcome_.find("two-orders", fmt::format("sessions got #{} and #{} in both orders",
                                              first.number, second.number));
    }
  }

  bool is_unordered(Instant sent) {
    return outcome_.excuses(Excuse::kNoCommonOrder,
                            history_.plan.room > 1 && sent < history_.ordered_since);
  }

  // Returns true if the session subscribed when it had got `live`, but its publisher had no answer.
  [[nodiscard]] bool subscribes_too_soon(const Session& session, const Arrival& read,
                                         const Message& live) const {
    const Instant came = std::ranges::find(session.arrivals, &live, &Arrival::message)->at;
    return std::ranges::any_of(session.changes, [&](const Change& one) {
      return one.qos != kNoQos && matches(one.filter, topic_) && came < one.period.until &&
             one.period.from < std::min(live.completed, read.at);
    });
  }

  void judge_step_back(const Session& session, const Arrival& read, const Message& live) {
    const Message& value = *read.message;
    const bool is_older = value.completed < live.sent() ||
                          (value.attempts.front().connection == live.attempts.front().connection &&
                           value.qos == live.qos && value.sent() < live.sent());
    const bool has_fault = history_.feels(Trouble::kFault, {live.sent(), read.at});
    if (is_older &&
        !((has_fault || subscribes_too_soon(session, read, live)) && is_unordered(live.sent())) &&
        !(has_fault && outcome_.excuses(Excuse::kPreviousComesBack, history_.was_alone))) {
      outcome_.find("retained-after-newer", fmt::format("{} got the retained #{} after #{}",
                                                        session.name(), value.number, live.number));
    }
  }

  void judge_end(const Session& session) {
    const Change* lasting = lasting_subscription(session);
    const auto last = std::find_if(
        session.arrivals.rbegin(), session.arrivals.rend(),
        [&](const Arrival& one) { return one.topic == topic_ && !is_resend(session, one); });
    const Message* value = last == session.arrivals.rend() ? nullptr : last->message;
    // A SUBSCRIBE does not tell that a value was removed before it.
    if (lasting == nullptr || value == kept_ ||
        (kept_ == nullptr && value->sent() < lasting->period.until)) {
      return;
    }
    const bool ends_live = last != session.arrivals.rend() && !last->is_retained;
    if (!may_end_elsewhere(*lasting, value, ends_live)) {
      outcome_.find("ends-on-another-value",
                    fmt::format("{} ends on {} of {}, and {} is kept", session.name(),
                                value_text(value), topic_, value_text(kept_)));
    }
  }

  [[nodiscard]] bool has_rivals() const {
    return std::ranges::any_of(messages_, [&](const Message* one) {
      return &one->client() != &messages_.front()->client() || one->qos != messages_.front()->qos;
    });
  }

  bool may_end_elsewhere(const Change& subscription, const Message* value, bool ends_live) {
    return std::ranges::any_of(messages_, [&](const Message* one) {
      if (one != value && one != kept_ &&
          !(one->removes && (value == nullptr || kept_ == nullptr))) {
        return false;
      }
      const Period period{one->sent(), one->completed};
      const bool races = one != value && period.meets(subscription.period);
      const bool is_unfinished = one->completed == kNever && !one->is_will;
      const bool may_lapse = (one->qos == 2 || one->completed == kNever) &&
                             history_.feels(Trouble::kFault, subscription.period);
      return (has_rivals() && is_unordered(one->sent())) ||
             outcome_.excuses(Excuse::kUnacknowledged,
                              is_unfinished && one->sent() < history_.ordered_since) ||
             outcome_.excuses(
                 Excuse::kBelowLevel4,
                 is_late(kept_) || (ends_live && is_late(value)) ||
                     (history_.is_below_level_4(one->sent()) && races && (ends_live || may_lapse)));
    });
  }

  const History& history_;
  const std::string& topic_;
  Outcome& outcome_;
  Register register_{history_, topic_};
  std::vector<const Message*> messages_;
  std::vector<Read> reads_;
  const Message* kept_ = nullptr;  // As the readers at the end have found it.
  std::set<std::pair<std::size_t, std::size_t>> orders_;
};

}  // namespace

void judge_retained(const History& history, Outcome& outcome) {
  std::set<std::string> topics;
  for (const Message& message : history.messages) {
    if (message.retain && topics.insert(message.topic).second) {
      RetainedTopic(history, message.topic, outcome).judge();
    }
  }
}

}  // namespace godwit::cluster_sim
