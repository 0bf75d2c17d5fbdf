#include "broker/connector/runner/board.h"

namespace godwit::runner {

void Board::name_first(std::string_view id, std::string_view topic) {
  const std::lock_guard lock(mutex_);
  first_id_ = id;
  first_topic_ = topic;
  changed_.notify_all();
}

connector::Skipped Board::order(Skip skip) {
  constexpr std::chrono::seconds kWaitMax(10);
  std::unique_lock lock(mutex_);
  if (std::exchange(has_caller_, true)) {
    return {.is_busy = true};
  }
  ++orders_;
  order_ = std::move(skip);
  report_.reset();
  changed_.wait_for(lock, kWaitMax,
                    [this] { return report_ || (order_ && order_->first_id != first_id_); });
  has_caller_ = false;
  const bool is_taken = !std::exchange(order_, std::nullopt);
  return report_.value_or(connector::Skipped{.is_unconfirmed = is_taken});
}

std::optional<Skip> Board::take_order() {
  const std::lock_guard lock(mutex_);
  if (!order_ || order_->first_id != first_id_) {
    return std::nullopt;
  }
  taken_order_ = orders_;
  return std::exchange(order_, std::nullopt);
}

void Board::report(connector::Skipped skipped) {
  const std::lock_guard lock(mutex_);
  if (taken_order_ == orders_) {
    report_ = skipped;
    changed_.notify_all();
  }
}

}  // namespace godwit::runner
