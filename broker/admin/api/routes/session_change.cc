#include "broker/admin/api/routes/session_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/encoding/siphash.h"
#include "broker/admin/api/cluster/shard_reader.h"
#include "broker/admin/api/routes/lookup.h"

namespace godwit::admin {

// All steps of a clearing mean one session, and spare what has come since the first.
struct ClearingCursor {
  std::uint32_t client = 0;  // This is a hash of the client id.
  std::uint64_t session = 0;
  std::uint64_t before = 0;
};
GODWIT_FIELDS(ClearingCursor, client, session, before);

namespace {

using Act = front::Steering::Act;
using Effect = front::Steering::Effect;

// An attempt is repeated after this time, or as soon as the session has changed.
constexpr Duration kAttemptTime = std::chrono::milliseconds(500);
// A shard clears nothing while its dead letters are under way, which is seldom for long. So the
// pause of a clearing begins with this time, and doubles while nothing changes.
constexpr Duration kFirstClearingPause = std::chrono::milliseconds(20);
// A step of a clearing that has dropped something ends after this time, or this many messages.
constexpr Duration kClearingStepTime = std::chrono::seconds(1);
constexpr std::uint64_t kClearingStepMessages = 16'384;

std::uint64_t left_by(const Mark& mark) {
  return mark.next_sequence - mark.first_queued.value_or(mark.next_sequence) +
         mark.read_ahead.size();
}

class SessionChange {
 public:
  SessionChange(const Call& call, Act act, std::string client_id)
      : call_(call),
        act_(act),
        client_id_(std::move(client_id)),
        filter_(call.text("filter")),
        shard_(call.visits().shard_of(client_id_)),
        until_(call.host().now() + kChangeTime) {}

  Outcome<Done> run() {
    Outcome<Mark> mark = read();
    Effect effect = Effect::kNoClient;
    // A front may know the session a moment before the replica does.
    while (mark && (effect = ask_fronts(act_, *mark)) == Effect::kLeftToShard && !mark->exists()) {
      if (!call_.visits().pause(until_)) {
        return unconfirmed();
      }
      mark = read();
    }
    if (!mark) {
      return fail(mark.error());
    }
    if (effect == Effect::kDone && act_ != Act::kEndSession) {
      return done();
    }
    if (act_ == Act::kDisconnect) {
      return missing_.empty() ? problem(kNotFound, "No client with this id is connected.")
                              : no_such_client(missing_);
    }
    if (!mark->exists() && effect != Effect::kNothing) {
      return effect == Effect::kDone ? done() : no_such_client(missing_);
    }
    if (act_ == Act::kUnsubscribe && !mark->has_filter && effect != Effect::kLeftToShard) {
      return problem(kNotFound, "The session has no subscription with this filter.");
    }
    return see_through(*mark);
  }

  Outcome<Clearing> clear() {
    const auto client = static_cast<std::uint32_t>(siphash({}, as_bytes(client_id_)));
    if (call_.has("cursor")) {
      step_ends_ = call_.host().now() + kClearingStepTime;
    }
    const bool begins = !call_.has("cursor") || call_.text("cursor") == "start";
    const auto outcome = begins ? run() : go_on_clearing(client);
    if (!outcome) {
      return fail(outcome.error());
    }
    if (!rest_) {
      return Clearing{outcome->message, 0, std::nullopt, outcome->missing};
    }
    return Clearing{outcome->message, left_by(*rest_),
                    cursor_for(ClearingCursor{client, rest_->by.session, rest_->next_sequence}),
                    outcome->missing};
  }

 private:
  Outcome<Done> go_on_clearing(std::uint32_t client) {
    const auto cursor = call_.cursor_as<ClearingCursor>();
    if (!cursor || cursor->client != client || cursor->session == 0) {
      return problem(kInvalid,
                     "`cursor` must be `start`, or the `next` of this queue's last step.");
    }
    const Mark begun{.by = {}, .next_sequence = cursor->before};
    const Outcome<Mark> mark = read(&begun);
    if (!mark) {
      return fail(mark.error());
    }
    return mark->by.session == cursor->session ? see_through(*mark) : done();
  }

  [[nodiscard]] bool ends_step(const Mark& first, const Mark& mark) const {
    return step_ends_ && left_by(mark) < left_by(first) &&
           (call_.host().now() >= *step_ends_ ||
            left_by(first) - left_by(mark) >= kClearingStepMessages);
  }

  [[nodiscard]] bool clears_http_queue() const {
    return act_ == Act::kClearQueue &&
           mqtt::own_client_id(client_id_).starts_with(front::kHttpClientPrefix);
  }

  // The mark leaves out the messages that have come since `first`.
  [[nodiscard]] Outcome<Mark> read(const Mark* first = nullptr) {
    MarkQuestion question{client_id_, filter_, act_ == Act::kClearQueue, clears_http_queue()};
    if (first != nullptr) {
      question.next_sequence = first->next_sequence;
    }
    return shards_.ask(shard_.value(), question);
  }

  Effect ask_fronts(Act act, const Mark& mark) {
    auto gathered = call_.ask(
        SteerQuestion{static_cast<std::uint8_t>(act), client_id_, mark.by.session, filter_});
    missing_ = std::move(gathered.missing);
    Effect effect = Effect::kNoClient;
    for (const auto& [node, reply] : gathered.replies) {
      effect = std::max(effect, static_cast<Effect>(reply.effect));
    }
    return effect;
  }

  [[nodiscard]] bool is_reached(const Mark& first, const Mark& mark) const {
    if (mark.by.session != first.by.session) {
      return true;
    }
    if (act_ == Act::kClearQueue) {
      return !mark.first_queued && mark.read_ahead.empty();
    }
    return act_ == Act::kUnsubscribe && !mark.has_filter;
  }

  // Repeats the attempt until the shard shows the change. The fronts have been asked once.
  Outcome<Done> see_through(const Mark& first) {
    std::optional<Mark> tried;
    if (first.is_connected && act_ != Act::kClearQueue) {
      tried = first;
    }
    Instant again = call_.host().now() + kAttemptTime;
    Duration pause = kAttemptTime;
    Outcome<Mark> mark = first;
    for (; mark && !is_reached(first, *mark); mark = read(&first)) {
      if (ends_step(first, *mark)) {
        rest_ = *mark;
        return Done{fmt::format("{} messages are left to drop.", left_by(*mark)), missing_};
      }
      if (tried != *mark || call_.host().now() >= again) {
        if (const auto begun = attempt(*mark); !begun) {
          return fail(begun.error());
        }
        pause = next_pause(pause, tried != *mark);
        tried = *mark;
        again = call_.host().now() + pause;
      }
      if (!call_.visits().pause(until_)) {
        return left_by(*mark) < left_by(first) ? unfinished(*mark) : unconfirmed();
      }
    }
    return mark ? done() : unconfirmed();
  }

  [[nodiscard]] Duration next_pause(Duration last, bool has_changed) const {
    return act_ == Act::kClearQueue && has_changed ? kFirstClearingPause
                                                   : std::min(2 * last, kAttemptTime);
  }

  Outcome<void> attempt(const Mark& mark) {
    if (mark.is_connected && act_ != Act::kClearQueue) {
      ask_fronts(act_, mark);
      return {};
    }
    if (act_ == Act::kClearQueue && !mark.first_queued) {
      drop_read_ahead(mark);
      return {};
    }
    if (act_ == Act::kUnsubscribe) {
      call_.host().request(shard_, records::Unsubscribe{mark.by.owned(), {filter_}}, until_);
      return {};
    }
    // A replica of the first release would stop at this command.
    if (auto raised = call_.raise_level(); !raised) {
      return raised;
    }
    call_.host().request(
        shard_,
        records::Purge{mark.by.owned(), act_ == Act::kEndSession,
                       records::QueueSequence(mark.next_sequence), kPurgedMessagesMax},
        until_);
    return {};
  }

  // The door's reader has copies of the messages, so it must end first. The next reader begins a
  // new epoch. If it gets the messages again, the shard therefore ignores this command.
  void drop_read_ahead(const Mark& mark) {
    if (!mark.is_connected ||
        (mark.is_deliverable && ask_fronts(Act::kDisconnect, mark) == Effect::kDone)) {
      std::vector<records::Ack> acks;
      acks.reserve(mark.read_ahead.size());
      for (const std::uint16_t id : mark.read_ahead) {
        acks.push_back({records::AckKind::kSettled, mqtt::PacketId(id)});
      }
      call_.host().request(shard_, records::Acks{mark.by.owned(), std::move(acks)}, until_);
    }
  }

  [[nodiscard]] Outcome<Done> done() const {
    if (clears_http_queue()) {
      return Done{"The queue is cleared, and so is any unacknowledged batch.", missing_};
    }
    constexpr std::array<const char*, 4> kMessages{
        "The client is disconnected.", "The session has ended.",
        "The queue is cleared. Messages in flight stay.", "The subscription is removed."};
    return Done{kMessages.at(static_cast<std::size_t>(act_)), missing_};
  }
  [[nodiscard]] static Outcome<Done> unfinished(const Mark& mark) {
    return problem(
        kUnconfirmed,
        fmt::format("{} messages are left to drop. Repeat the request, or clear in steps "
                    "with cursor=start.",
                    left_by(mark)));
  }
  [[nodiscard]] Outcome<Done> unconfirmed() const {
    return problem(kUnconfirmed, "The change is not stored on a majority yet. Repeat the request." +
                                     sentences_about(missing_));
  }

  const Call& call_;
  const Act act_;
  const std::string client_id_;
  const std::string filter_;
  const ShardId shard_;
  const Instant until_;
  ShardReader shards_{call_};
  std::vector<Missing> missing_;
  std::optional<Instant> step_ends_;  // Only a clearing in steps has these two.
  std::optional<Mark> rest_;
};

}  // namespace

Outcome<Clearing> clear_queue(const Call& call, const std::string& client_id) {
  return SessionChange(call, Act::kClearQueue, client_id).clear();
}

Outcome<Done> change_session(const Call& call, front::Steering::Act act,
                             const std::string& client_id) {
  return SessionChange(call, act, client_id).run();
}

}  // namespace godwit::admin
