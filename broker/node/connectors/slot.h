// A ConnectorSlot is one connector as this node sees it. It starts and stops the connector's thread
// as plan and ownership change, and never has two. Its owner guards it with a mutex.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "broker/connector/runner/runner.h"
#include "broker/connector/session/ledger.h"
#include "broker/node/connectors/plan.h"

namespace godwit::node {

class ConnectorSlot {
 public:
  struct Facts {
    std::optional<Planned> planned;
    bool is_owner = false;
    std::optional<connector::QueueCounts> queue;  // Only the owner sees the session.
    // The connector lacks one of its names. The text says why, and is empty while that is looked
    // up.
    std::optional<std::string> obstacle = {};
    mqtt::Part part = {};
    std::uint8_t defined_parts = 1;  // A queue keeps its number, whatever the definition says.
  };

  ConnectorSlot(std::string name, const runner::Surroundings& node)
      : name_(std::move(name)), node_(node) {}

  // Call this before the survey that gives the next facts.
  void before_survey() { skipped_next_ = static_cast<std::uint64_t>(tally().skipped.read()); }
  // A new thread calls `ended` when it ends.
  void follow(Facts facts, const std::function<void()>& ended);
  void stop();
  void join();

  [[nodiscard]] bool is_unused() const { return !facts_.planned && !facts_.queue && !runner_; }
  [[nodiscard]] connector::Status status() const;
  [[nodiscard]] const connector::Tally& tally() const { return board_->tally(); }
  [[nodiscard]] std::shared_ptr<runner::Board> board() const { return board_; }

 private:
  // Returns null unless the connector should run here.
  [[nodiscard]] const runner::Task* task() const;
  [[nodiscard]] bool has_other_parts() const {
    return task() != nullptr && facts_.part.index == 0 && facts_.defined_parts != facts_.part.count;
  }
  void raise_alarm();

  const std::string name_;
  const runner::Surroundings& node_;
  Facts facts_;
  std::uint64_t skipped_ = 0;
  std::uint64_t skipped_next_ = 0;
  std::string alarm_;                   // This one was logged last.
  std::optional<runner::Task> set_up_;  // The queue of dead letters has these limits.
  Instant not_before_;
  Instant quiet_until_;
  std::shared_ptr<runner::Board> board_ = std::make_shared<runner::Board>();
  std::unique_ptr<runner::Runner> runner_;
};

}  // namespace godwit::node
