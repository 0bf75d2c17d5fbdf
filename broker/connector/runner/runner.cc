#include "broker/connector/runner/runner.h"

#include <sys/eventfd.h>

#include <utility>

#include "broker/connector/runner/carrier.h"
#include "broker/connector/selection/selection.h"
#include "broker/connector/session/letter.h"

namespace godwit::runner {

Runner::Runner(const Surroundings& node, Task task, Board& board, std::function<void()> ended)
    : node_(node),
      task_(std::move(task)),
      board_(board),
      log_(node.log.with("connector", task_.name())),
      stop_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  board_.set(State::kStarting);
  thread_.start("connector", [this, tell = std::move(ended)] {
    report(run());
    has_ended_ = true;
    tell();
  });
}

void Runner::stop() {
  if (!is_stopped_.exchange(true)) {
    eventfd_write(stop_.get(), 1);
  }
}

Result<void> Runner::run() {
  if (!stop_) {
    return fail(Error{"this node has no file descriptor left"});
  }
  if (task_.is_for_letters()) {
    auto exists = set_up_letters(node_, task_, stop_.get());
    is_subscribed_ = exists.has_value();
    return exists;
  }
  // If the statement does not compile, the queue fills all the same, and each attempt says why.
  const auto compiled = selection::compile(task_.definition);
  Link link({node_, task_.definition, !task_.is_paused, board_.tally(), stop_.get(),
             compiled ? compiled->get() : nullptr, task_.counts_filtered});
  if (auto opened = link.open(); !opened) {
    return opened;
  }
  is_subscribed_ = true;
  log_.info("connector_started", {{"kind", connector::name_of(task_.definition.kind)},
                                  {"paused", task_.is_paused ? "true" : "false"}});
  if (task_.is_paused || task_.definition.kind == connector::Kind::kHistory) {
    board_.set(task_.is_paused ? State::kPaused : State::kRunning);
    while (link.wait(kNever)) {  // It counts the messages of QoS 0.
    }
  } else {
    Carrier({node_, task_, link, board_, log_, stop_.get(),
             compiled ? std::nullopt : std::optional(compiled.error())})
        .run();
  }
  log_.info("connector_stopped");
  return fail(Error{link.session().ending()});
}

void Runner::report(const Result<void>& end) {
  if (end || is_stopped_) {
    return;
  }
  const std::string error = connector::presentable(end.error().text);
  board_.tally().failures.increment();
  board_.note(error);
  board_.set(State::kRetrying);
  log_.warn("connector_failed", {{"error", error}});
}

}  // namespace godwit::runner
