#include "broker/connector/runner/carrier.h"

#include <algorithm>
#include <utility>

#include "broker/access/crypto/kernel_random.h"
#include "broker/connector/runner/kinds.h"
#include "broker/connector/session/letter.h"

namespace godwit::runner {
namespace {

// While a message waits, the connector looks so often whether an operator wants to skip it.
constexpr Duration kBoardPause = std::chrono::milliseconds(250);

}  // namespace

Carrier::Carrier(const Needs& needs)
    : needs_(needs),
      session_(needs.link.session()),
      out_(session_.out()),
      pauses_(std::chrono::seconds(needs.task.definition.pause_seconds_max)),
      mark_(needs.node.directory, needs.task.name()),
      rejections_told_(needs.board.tally().rejected.read()) {}

void Carrier::run() {
  if (mark_.delay() > Duration()) {
    show_failure({"this node died while the connector was starting, so it waits"}, mark_.delay());
    pause(now() + mark_.delay());
  }
  mark_.set();
  start_ends_ = now() + StartMark::kStarting;
  const connector::Tally& tally = needs_.board.tally();
  const auto carried = [&] { return tally.delivered.read() + tally.received.read(); };
  bool takes_other_password = false;
  while (!needs_.link.is_over()) {
    if (skip_) {
      skip();
      continue;
    }
    const std::int64_t before = carried();
    const auto ended = needs_.obstacle
                           ? fail(outbound::Fault{needs_.obstacle->sentence(), true})
                           : attempt(needs_.task.definition, *this, takes_other_password);
    session_.attempt_has_ended();
    if (ended || needs_.link.is_over()) {
      ready_since_ = kNever;
      is_connected_ = false;
      continue;
    }
    takes_other_password =
        takes_other_password != (ended.error().is_lasting && carried() == before);
    pause(note_failure(ended.error(), carried() > before));
  }
  needs_.board.name_first({}, {});
  if (skip_) {
    needs_.board.report({});
  }
}

Instant Carrier::out_has_failed(const outbound::Fault& fault) {
  session_.out_has_ended();
  return note_failure(fault, needs_.board.tally().delivered.read() > delivered_before_);
}

Instant Carrier::note_failure(outbound::Fault fault, bool has_worked) {
  constexpr Duration kLongUp = std::chrono::minutes(5);
  const bool was_long_up = std::exchange(ready_since_, kNever) < now() - kLongUp;
  is_connected_ = false;
  delivered_before_ = needs_.board.tally().delivered.read();
  fault.text += out_.take_remark();
  // A bad message must not cost the longest pause for each of its tries.
  const Duration time =
      std::max<Duration>(std::chrono::seconds(fault.pause_seconds_least),
                         pauses_.after({.is_lasting = fault.is_lasting && !out_.is_in_doubt(),
                                        .has_worked = was_long_up || has_worked},
                                       crypto::KernelRandom().next_u64()));
  show_failure(fault, time);
  return now() + time;
}

void Carrier::show_failure(const outbound::Fault& fault, Duration pause) {
  const std::string error = connector::presentable(fault.text);
  if (const auto* first = out_.first_waiting()) {
    first_id_ = first->id;
    needs_.board.name_first(first->id, first->original->topic().text());
  }
  needs_.board.tally().failures.increment();
  needs_.board.note(error);
  needs_.board.set(fault.is_lasting ? State::kBlocked : State::kRetrying);
  needs_.log.warn("connector_failed",
                  {{"error", error},
                   {"pause_milliseconds", std::to_string(pause / std::chrono::milliseconds(1))}});
}

void Carrier::pause(Instant end) {
  while (now() < end && wait(end, {})) {
  }
}

void Carrier::look_at_board() {
  board_due_ = now() + kBoardPause;
  const connector::Window::Held* first = out_.first_waiting();
  const std::string id = first == nullptr ? "" : first->id;
  if (std::exchange(first_id_, id) == id && first != nullptr) {
    needs_.board.name_first(id, first->original->topic().text());
  } else {
    needs_.board.name_first({}, {});
  }
  skip_ = needs_.board.take_order();
}

// The attempt has ended, and holds no message.
void Carrier::skip() {
  const Skip order = *std::exchange(skip_, std::nullopt);
  const connector::Window::Held* first = out_.first_waiting();
  if (first == nullptr || first->id != order.first_id) {
    return needs_.board.report({});
  }
  const std::uint32_t count = out_.skip(order.count);
  needs_.board.name_first({}, {});
  rejections_told_ += count;
  needs_.log.warn("connector_skipped", {{"messages", std::to_string(count)}});
  board_due_ = kNever;  // No further order is taken meanwhile.
  while (out_.is_rejecting() && wait(kNever, {})) {
  }
  board_due_ = now();
  needs_.board.report({.messages = count, .is_unconfirmed = out_.is_rejecting()});
}

bool Carrier::wait(Instant until, std::span<pollfd> others) {
  if (skip_ || !needs_.link.wait(std::min(until, next_due()), others)) {
    return false;
  }
  look_after_session();
  return true;
}

connector::Port::Awaited Carrier::awaited() {
  Awaited all = needs_.link.awaited();
  all.until = std::min(all.until, next_due());
  return all;
}

Instant Carrier::next_due() const {
  const bool has_waiting = !first_id_.empty() || out_.first_waiting() != nullptr;
  return std::min({skip_ ? now() : start_ends_, has_waiting ? board_due_ : kNever,
                   session_.needs_letter_queue() ? letters_due_ : kNever});
}

void Carrier::look_after_session() {
  // The reasons may quote a payload, so only the letters have them.
  if (const std::int64_t rejected = needs_.board.tally().rejected.read();
      std::exchange(rejections_told_, rejected) != rejected) {
    warn("a message is rejected; `godwit ctl dead list` says why, unless it was not queued");
  }
  if (now() >= board_due_) {
    look_at_board();
  }
  if (now() >= start_ends_) {
    start_ends_ = kNever;
    mark_.clear();
  }
  if (session_.needs_letter_queue() && now() >= letters_due_) {
    if (const auto exists = set_up_letters(needs_.node, needs_.task, needs_.stop)) {
      session_.letter_queue_exists();
    } else {
      warn("a dead letter waits for its queue: " + exists.error().text);
      letters_due_ = now() + std::chrono::seconds(1);
    }
  }
  if (std::string obstacle = session_.obstacle(); obstacle != obstacle_) {
    obstacle_ = std::move(obstacle);
    if (!obstacle_.empty()) {
      warn(obstacle_);
    }
    if (ready_since_ != kNever) {
      needs_.board.set(obstacle_.empty() ? State::kRunning : State::kBlocked);
    }
  }
}

void Carrier::connected() {
  is_connected_ = true;
  session_.target_is_up();
}

void Carrier::ready() {
  if (!is_connected_) {
    connected();
  }
  if (ready_since_ == kNever) {
    ready_since_ = now();
    needs_.board.set(obstacle_.empty() ? State::kRunning : State::kBlocked);
    needs_.log.info("connector_ready");
  }
}

void Carrier::warn(std::string_view text) {
  const std::string error = connector::presentable(text);
  needs_.board.note(error);
  needs_.log.client_event(LogLevel::kWarn, "connector_warning", {{"error", error}});
}

void Carrier::warn_of_file(std::string_view text) {
  const std::string error = connector::presentable(text);
  needs_.board.note(error);
  needs_.log.warn("connector_warning", {{"error", error}});
}

}  // namespace godwit::runner
