#include "broker/connector/runner/board.h"

namespace godwit::runner {

Result<std::uint32_t> Board::order(Skip skip) {
  constexpr std::chrono::seconds kWaitMax(10);
  std::unique_lock lock(mutex_);
  if (std::exchange(has_caller_, true)) {
    return fail(Error{"another skip is under way"});
  }
  ++orders_;
  order_ = std::move(skip);
  report_.reset();
  reported_.wait_for(lock, kWaitMax, [this] { return report_.has_value(); });
  has_caller_ = false;
  if (std::exchange(order_, std::nullopt)) {
    return fail(Error{"the connector has not taken the order, and skips nothing"});
  }
  return report_.value_or(fail(
      Error{"the dead letters are not stored yet, and may follow; look at the connector before you "
            "repeat this"}));
}

std::optional<Skip> Board::take_order() {
  const std::lock_guard lock(mutex_);
  taken_order_ = order_ ? orders_ : taken_order_;
  return std::exchange(order_, std::nullopt);
}

void Board::report(Result<std::uint32_t> skipped) {
  const std::lock_guard lock(mutex_);
  if (taken_order_ == orders_) {
    report_ = std::move(skipped);
    reported_.notify_all();
  }
}

}  // namespace godwit::runner
