// On its Board a connector shows how it is doing. It outlives the connector's threads on one node.
// Thread: any.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "base/os/clocks.h"
#include "broker/connector/control.h"
#include "broker/connector/session/tally.h"

namespace godwit::runner {

enum class State : std::uint8_t { kStarting, kRunning, kRetrying, kBlocked, kPaused };

class Board {
 public:
  [[nodiscard]] connector::Tally& tally() { return tally_; }

  void set(State state) {
    const std::lock_guard lock(mutex_);
    state_ = state;
  }
  void note(std::string error) {
    const std::lock_guard lock(mutex_);
    error_ = std::move(error);
    error_milliseconds_ = os::SystemWallClock().milliseconds_since_1970();
  }
  void show(connector::Status& status) const {
    constexpr std::string_view kNames[] = {"starting", "running", "retrying", "blocked", "paused"};
    const std::lock_guard lock(mutex_);
    status.state = kNames[static_cast<std::size_t>(state_)];
    status.last_error = error_;
    status.last_error_milliseconds = error_milliseconds_;
    status.received = static_cast<std::uint64_t>(tally_.received.read());
  }

 private:
  connector::Tally tally_;
  mutable std::mutex mutex_;  // Guards the following fields.
  State state_ = State::kStarting;
  std::string error_;
  std::uint64_t error_milliseconds_ = 0;
};

}  // namespace godwit::runner
