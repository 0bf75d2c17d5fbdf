// On its Board a connector shows how it is doing. It outlives the connector's threads on one node.
// The administration leaves its order to skip messages here.
//
// Thread: any.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/os/clocks.h"
#include "broker/connector/control.h"
#include "broker/connector/session/ledger.h"

namespace godwit::runner {

enum class State : std::uint8_t { kStarting, kRunning, kRetrying, kBlocked, kPaused };

struct Skip {
  std::string first_id;
  std::uint32_t count = 1;
};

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
    status.lag = static_cast<std::uint64_t>(tally_.lag.read());
    status.first_id = first_id_;
    status.first_topic = first_topic_;
  }
  // The connector's thread looks for orders for as long as it names a message.
  void name_first(std::string_view id, std::string_view topic);

  // Blocks until the connector's thread has carried the order out, or no longer names its message,
  // and for ten seconds at most.
  [[nodiscard]] connector::Skipped order(Skip skip);
  // Returns only an order for the named message. Each that is taken needs a report.
  [[nodiscard]] std::optional<Skip> take_order();
  void report(connector::Skipped skipped);

 private:
  connector::Tally tally_;
  mutable std::mutex mutex_;  // Guards the following fields.
  State state_ = State::kStarting;
  std::string error_;
  std::uint64_t error_milliseconds_ = 0;
  std::string first_id_;
  std::string first_topic_;
  bool has_caller_ = false;
  std::optional<Skip> order_;
  std::optional<connector::Skipped> report_;
  std::uint64_t orders_ = 0;
  std::uint64_t taken_order_ = 0;
  std::condition_variable changed_;
};

}  // namespace godwit::runner
