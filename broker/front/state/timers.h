// Keeps the deadlines of connections on a timer wheel. Each connection normally has at most one
// entry: a postponed deadline is noticed when the old entry fires.
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <vector>

#include "base/containers/timer_wheel.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

class Timers {
 public:
  explicit Timers(Instant now) : wheel_(now) {}

  void arm(Connection& connection, Instant deadline) {
    if (deadline < connection.timer_armed) {
      connection.timer_armed = deadline;
      wheel_.arm(deadline, {connection.id.index.value(), connection.id.generation});
    }
  }

  // Arms the timer for the end of the login. A far end is approached in steps, so that no entry
  // fires before its deadline, and none outlives its connection for long.
  void arm_login(Connection& connection, Instant now, Instant other_deadline = kNever) {
    constexpr Duration kStep = std::chrono::minutes(10);
    const Instant end = login_end_of(connection).disconnect_at;
    arm(connection, end == kNever ? other_deadline : std::min({end, now + kStep, other_deadline}));
  }

  // Calls on_due(ConnectionId) for each timer that has fired. The callback clears timer_armed, and
  // arms the timer again if the deadline has moved.
  template <class OnDue>
  void advance(Instant now, OnDue on_due) {
    fired_.clear();
    wheel_.advance(now, fired_);
    for (const TimerToken token : fired_) {
      on_due(ConnectionId{ConnectionIndex(token.index), token.generation});
    }
  }
  [[nodiscard]] Instant next_deadline() const { return wheel_.next_deadline(); }

 private:
  TimerWheel wheel_;
  std::vector<TimerToken> fired_;
};

}  // namespace godwit::front
