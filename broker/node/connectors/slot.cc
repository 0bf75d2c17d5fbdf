#include "broker/node/connectors/slot.h"

#include <fmt/format.h>

#include <utility>

namespace godwit::node {

const runner::Task* ConnectorSlot::task() const {
  return facts_.is_owner && !facts_.obstacle && facts_.planned && facts_.planned->task
             ? &*facts_.planned->task
             : nullptr;
}

void ConnectorSlot::follow(Facts facts, const std::function<void()>& ended) {
  // If another node has taken the session, this one learns meanwhile that it no longer leads.
  constexpr Duration kAfterLoss = std::chrono::seconds(1);
  // `remove` takes the definition away first, and the queue within this time.
  constexpr Duration kRemoval = std::chrono::seconds(30);
  if (facts_.planned && facts_.planned->source == "api" && !facts.planned) {
    quiet_until_ = node_.clock.now() + kRemoval;
  }
  facts_ = std::move(facts);
  skipped_ = skipped_next_;
  const runner::Task* wanted = task();
  if (runner_ && runner_->has_ended()) {
    not_before_ = runner_->is_stopped() ? Instant() : node_.clock.now() + kAfterLoss;
    if (runner_->task().is_for_letters() && runner_->is_subscribed()) {
      set_up_ = runner_->task();
    }
    runner_.reset();
  }
  if (runner_ && (wanted == nullptr || *wanted != runner_->task())) {
    runner_->stop();
  }
  if (!runner_ && !facts_.is_owner) {
    board_ = std::make_shared<runner::Board>();  // The next owner's news would not reach the old.
    skipped_ = 0;
  }
  if (!runner_ && wanted != nullptr && node_.clock.now() >= not_before_ &&
      !(facts_.queue && set_up_ == *wanted)) {
    runner_ = std::make_unique<runner::Runner>(node_, *wanted, *board_, ended);
  }
  if (node_.clock.now() >= quiet_until_) {
    raise_alarm();
  }
}

void ConnectorSlot::stop() {
  if (runner_) {
    runner_->stop();
  }
}

void ConnectorSlot::join() {
  if (runner_) {
    runner_->join();
  }
}

connector::Status ConnectorSlot::status() const {
  connector::Status status{.name = name_, .is_owner = facts_.is_owner, .parts = facts_.part.count};
  if (const std::optional<Planned>& planned = facts_.planned) {
    status.kind = planned->task ? connector::name_of(planned->task->definition.kind) : "";
    status.source = planned->source;
    status.definition = planned->definition;
  }
  if (!facts_.is_owner) {
    return status;
  }
  board_->show(status);
  if (facts_.queue) {
    connector::draw_balance(*facts_.queue, skipped_, status);
  }
  connector::add_unqueued(tally(), status);
  if (runner_) {
    status.is_subscribed = runner_->is_subscribed() && !runner_->is_stopped();
    status.state = runner_->is_stopped() ? "starting" : status.state;
  } else if (!facts_.planned) {
    status.state = "undefined";
    status.last_error =
        "its owner has no definition, and the queue goes on filling: define it on every storage "
        "node, or discard it with `godwit ctl connectors remove NAME`";
  } else if (!facts_.planned->task) {
    status.state = "blocked";
    status.last_error = facts_.planned->problem;
  } else if (facts_.obstacle) {
    status.state = facts_.obstacle->empty() ? "starting" : "blocked";
    status.last_error = *facts_.obstacle;
  }
  if (has_other_parts() && status.state != "blocked" && status.state != "retrying") {
    status.last_error_milliseconds = os::SystemWallClock().milliseconds_since_1970();
    status.last_error =
        fmt::format("parts: the definition says {}, but the queue has {} and keeps them",
                    facts_.defined_parts, facts_.part.count);
  }
  return status;
}

void ConnectorSlot::raise_alarm() {
  std::string alarm;
  if (const connector::Status now = status(); name_ == kLettersName) {
    alarm = now.missing > 0 ? "dead letters are lost, because their queue was full"
                            : facts_.obstacle.value_or("");
  } else if ((!runner_ && task() == nullptr && !is_unused()) ||
             (has_other_parts() && now.state == "running")) {
    alarm = now.last_error;
  } else if (now.missing > now.missing_qos0) {
    alarm = "messages have left the queue that are neither delivered nor dead letters";
  }
  if (alarm != alarm_ && !alarm.empty()) {
    node_.log.warn("connector_alarm", {{"connector", name_}, {"error", alarm}});
  }
  alarm_ = std::move(alarm);
}

}  // namespace godwit::node
