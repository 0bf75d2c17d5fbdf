#include "broker/admin/api/history/replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/admin/api/connectors/requeues.h"
#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/history/history_read.h"
#include "broker/connector/field.h"
#include "broker/connector/routes.h"
#include "broker/front/shards/message_bytes.h"
#include "broker/shard/delivery/session_delivery.h"

namespace godwit::admin {

struct ReplayState {
  std::string start;
  std::uint64_t until = 0;  // It is 0 before the first step.
  std::uint64_t replayed = 0;
  std::uint64_t left_out = 0;
  std::uint64_t time = 0;  // That of the last message that was read.
};
GODWIT_FIELDS(ReplayState, start, until, replayed, left_out, time);

namespace {

// A retained message of the past must not replace a newer one at the target.
std::string replayed_record(const records::MessageRecord& kept, const HistoryRead::Item& item) {
  records::MessageRecord again{.tenant = kept.tenant,
                               .topic = kept.topic,
                               .properties = kept.properties,
                               .payload = kept.payload,
                               .lifetime = kept.lifetime,
                               .first_time = item.time};
  if (again.lifetime) {
    *again.lifetime -= std::min(item.age, *again.lifetime);
  }
  return std::string(records::shared_record(again).view());
}

class Replay {
 public:
  Replay(const Call& call, std::uint8_t parts, mqtt::HistoryTime until, ReplayState& state)
      : call_(call),
        state_(state),
        read_(call, {call.text("history"), call.text("filter"), state.start, until}) {
    for (std::uint8_t index = 0; index < parts; ++index) {
      targets_.push_back({session_of_part(call, call.text("name"), index)});
    }
  }

  [[nodiscard]] bool is_at_end() const { return read_.is_at_end(); }
  [[nodiscard]] bool waits_for_room() const { return waits_for_room_; }

  // Copies one batch. The state changes only when the queues have all of it.
  Outcome<void> step(Instant deadline) {
    Requeues requeues(call_, shards_);
    ReplayState next = state_;
    Outcome<void> done = look_at_targets(requeues);
    waits_for_room_ = false;
    for (std::size_t count = 0; done && count < kBatchMax && !waits_for_room_; ++count) {
      const auto item = read_.peek(deadline);
      if (item && *item == nullptr) {
        break;
      }
      done = item ? offer(**item, next) : fail(item.error());
    }
    if (!done) {
      return done;
    }
    const auto has_all = [](const Target& one) {
      return one.chain->taken == one.chain->records.size();
    };
    if (!requeues.run(call_.host().now() + kChangeTime) ||
        !std::ranges::all_of(targets_, has_all)) {
      return problem(
          kUnconfirmed,
          "The last step is not confirmed, so a repeat may bring some of its messages twice.");
    }
    next.start = read_.position().empty() ? next.start : read_.position();
    next.until = std::max<std::uint64_t>(read_.until_milliseconds(), 1);
    state_ = std::move(next);
    return {};
  }

 private:
  static constexpr std::size_t kBatchMax = 2'048;
  static constexpr std::size_t kBatchBytesMax = std::size_t{4} << 20U;

  struct Target {
    std::string client_id;
    Holding holding = {};
    Requeues::Chain* chain = nullptr;
  };

  Outcome<void> look_at_targets(Requeues& requeues) {
    batch_bytes_ = 0;
    for (Target& target : targets_) {
      auto holding = shards_.ask(
          call_.visits().shard_of(target.client_id).value(),
          HoldingQuestion{{.client_id = target.client_id, .subscriptions_max = UINT16_MAX}});
      const auto chain = holding ? requeues.chain_for(target.client_id) : fail(holding.error());
      if (!chain) {
        return fail(chain.error());
      }
      if (!*holding || !(*chain)->to.is_connector()) {
        return problem(kRefused, "The connector has no queue yet.");
      }
      target.holding = **std::move(holding);
      target.chain = *chain;
    }
    return {};
  }

  Outcome<void> offer(const HistoryRead::Item& item, ReplayState& next) {
    const records::MessageRecord kept = front::read_record(item.record);
    const std::string_view topic = kept.topic.text();
    Target& target =
        targets_.at(mqtt::part_of_topic(topic, static_cast<std::uint8_t>(targets_.size())));
    if (std::ranges::any_of(target.holding.subscriptions, [&](const auto& one) {
          return one.qos > 0 && connector::brings(one.filter, topic);
        })) {
      std::string record = replayed_record(kept, item);
      session::QueueFacts& queue = target.holding.session.queue;
      const std::uint64_t bytes = shard::cost_of(as_bytes(record), {});
      if (bytes > queue.bytes_max) {
        return problem(kRefused, "The next message is larger than the connector's queue.");
      }
      waits_for_room_ = batch_bytes_ >= kBatchBytesMax ||
                        (queue.messages > 0 && (queue.messages >= queue.messages_max / 2 ||
                                                queue.bytes + bytes > queue.bytes_max / 2));
      if (waits_for_room_) {
        return {};
      }
      ++queue.messages;
      queue.bytes += bytes;
      batch_bytes_ += bytes;
      target.chain->records.push_back(std::move(record));
      ++next.replayed;
    } else {
      ++next.left_out;
    }
    next.time = records::to_milliseconds(item.time);
    read_.pop();
    return {};
  }

  const Call& call_;
  ReplayState& state_;
  ShardReader shards_{call_};
  HistoryRead read_;
  std::vector<Target> targets_;
  std::size_t batch_bytes_ = 0;
  bool waits_for_room_ = false;
};

std::string progress_of(const ReplayState& state) {
  std::string text = fmt::format("Messages in the connector's queue or beyond: {}", state.replayed);
  text += state.time == 0 ? "." : fmt::format(", up to {}.", connector::time_text(state.time));
  return state.left_out == 0 ? text
                             : fmt::format("{} Outside of its filters: {}.", text, state.left_out);
}

}  // namespace

Outcome<Replayed> replay_history(const Call& call) {
  constexpr Duration kRequestTime = std::chrono::seconds(2);
  auto state = call.cursor_as<ReplayState>();
  const auto until = state ? HistoryRead::until_of(call) : fail(state.error());
  const auto seen = until ? find_connector(call) : fail(until.error());
  if (!seen) {
    return fail(seen.error());
  }
  if (seen->status.kind == "history") {
    return problem(kInvalid, "A replay goes from the `history` to a connector of another kind.");
  }
  const bool is_first = state->until == 0;
  state->start = is_first ? call.text("start") : state->start;
  // The connector gets later messages by its subscriptions.
  const mqtt::HistoryTime end = until->value_or(mqtt::HistoryTime{0, true});
  Replay replay(call, static_cast<std::uint8_t>(seen->status.parts),
                is_first ? end : mqtt::HistoryTime{state->until}, *state);
  const Instant deadline = call.host().now() + kRequestTime;
  const std::uint64_t before = state->replayed;
  do {
    if (auto done = replay.step(deadline); !done) {
      done.error().detail += state->time == 0 ? ""
                                              : fmt::format(" {} The rest begins at {}.",
                                                            progress_of(*state), state->start);
      return fail(done.error());
    }
  } while (!replay.is_at_end() && call.visits().pause(deadline));
  Replayed report{progress_of(*state), state->replayed, state->left_out};
  if (!replay.is_at_end()) {
    report.message += replay.waits_for_room() && state->replayed == before
                          ? " The replay waits until the queue is less than half full."
                          : "";
    report.next = cursor_for(*state);
  }
  return report;
}

}  // namespace godwit::admin
