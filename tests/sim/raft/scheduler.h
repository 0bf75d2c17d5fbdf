// Virtual time: a queue of future events. Nothing here waits for a real clock.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <queue>
#include <vector>

#include "base/time.h"

namespace godwit::sim {

class Scheduler {
 public:
  using Action = std::function<void()>;

  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] std::uint64_t steps() const { return steps_; }

  void at(Instant when, Action action) {
    std::size_t slot = actions_.size();
    if (free_slots_.empty()) {
      actions_.push_back(std::move(action));
    } else {
      slot = free_slots_.back();
      free_slots_.pop_back();
      actions_[slot].swap(action);
    }
    events_.push({std::max(when, now_), next_number_++, slot});
  }
  void after(Duration delay, Action action) { at(now_ + delay, std::move(action)); }

  // Runs the next event that is due by `end`; returns false if there is none. Events of one instant
  // run in the order in which they were scheduled.
  bool step(Instant end) {
    if (events_.empty() || events_.top().when > end) {
      now_ = std::max(now_, end);
      return false;
    }
    const Event event = events_.top();
    events_.pop();
    const Action action = std::move(actions_[event.slot]);
    free_slots_.push_back(event.slot);
    now_ = event.when;
    ++steps_;
    action();
    return true;
  }

 private:
  struct Event {
    Instant when;
    std::uint64_t number;
    std::size_t slot;

    bool operator>(const Event& other) const {
      return when != other.when ? when > other.when : number > other.number;
    }
  };

  // The actions are stored outside the heap, because moving them through it is slow.
  std::priority_queue<Event, std::vector<Event>, std::greater<>> events_;
  std::vector<Action> actions_;
  std::vector<std::size_t> free_slots_;
  Instant now_{};
  std::uint64_t next_number_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace godwit::sim
