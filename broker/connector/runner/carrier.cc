#include "broker/connector/runner/carrier.h"

#include <algorithm>
#include <utility>

#include "broker/access/crypto/kernel_random.h"
#include "broker/connector/runner/kinds.h"
#include "broker/connector/session/letter.h"
#include "broker/connector/session/pauses.h"

namespace godwit::runner {

Carrier::Carrier(const Needs& needs)
    : needs_(needs),
      session_(needs.link.session()),
      mark_(needs.node.directory, needs.task.definition.name) {}

void Carrier::run() {
  constexpr Duration kLongUp = std::chrono::minutes(5);
  if (mark_.delay() > Duration()) {
    pause({"this node died while the connector was starting, so it waits"}, mark_.delay());
  }
  mark_.set();
  start_ends_ = now() + StartMark::kStarting;
  connector::Pauses pauses(std::chrono::seconds(needs_.task.definition.pause_seconds_max));
  const connector::Tally& tally = needs_.board.tally();
  const auto carried = [&] { return tally.delivered.read() + tally.received.read(); };
  bool takes_other_password = false;
  while (!needs_.link.is_over()) {
    const std::int64_t before = carried();
    const auto ended = attempt(needs_.task.definition, *this, takes_other_password);
    session_.attempt_has_ended();
    const bool was_long_up = std::exchange(ready_since_, kNever) < now() - kLongUp;
    if (ended || needs_.link.is_over()) {
      return;
    }
    takes_other_password =
        takes_other_password != (ended.error().is_lasting && carried() == before);
    pause(ended.error(), pauses.after({.is_lasting = ended.error().is_lasting,
                                       .has_worked = was_long_up || carried() > before},
                                      crypto::KernelRandom().next_u64()));
  }
}

void Carrier::pause(const outbound::Fault& fault, Duration time) {
  const std::string error = connector::presentable(fault.text);
  needs_.board.tally().failures.increment();
  needs_.board.note(error);
  needs_.board.set(fault.is_lasting ? State::kBlocked : State::kRetrying);
  needs_.log.warn("connector_failed",
                  {{"error", error},
                   {"pause_milliseconds", std::to_string(time / std::chrono::milliseconds(1))}});
  const Instant end = now() + time;
  while (now() < end && wait(end, {})) {
  }
}

bool Carrier::wait(Instant until, std::span<pollfd> others) {
  const bool goes_on = needs_.link.wait(std::min(until, next_due()), others);
  if (goes_on) {
    look_after_session();
  }
  return goes_on;
}

connector::Port::Awaited Carrier::awaited() {
  Awaited all = needs_.link.awaited();
  all.until = std::min(all.until, next_due());
  return all;
}

Instant Carrier::next_due() const {
  return std::min(start_ends_, session_.needs_letter_queue() ? letters_due_ : kNever);
}

void Carrier::look_after_session() {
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

void Carrier::ready() {
  if (ready_since_ == kNever) {
    ready_since_ = now();
    session_.target_is_up();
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

void Carrier::reject(const connector::Outgoing& message, std::string_view why) {
  // `why` may quote the payload, so only the letter has it.
  warn(message.sequence == 0 ? "the target rejects a message of QoS 0, which is dropped"
                             : "the target rejects a message; `godwit ctl dead list` says why");
  session_.reject(message, why);
}

}  // namespace godwit::runner
