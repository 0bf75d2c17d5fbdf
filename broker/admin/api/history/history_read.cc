#include "broker/admin/api/history/history_read.h"

#include <fmt/format.h>

#include <utility>

namespace godwit::admin {
namespace {

std::unexpected<Problem> problem_of_read(front::HistoryFault fault) {
  using enum front::HistoryFault;
  const bool is_gone = fault == kTrimmed || fault == kOtherLife;
  const ProblemKind& otherwise = is_gone ? kGone : admin::kUnavailable;
  return problem(fault == kUnknown ? kNotFound : otherwise,
                 fmt::format("The history cannot be read: {}.", front::explain(fault)));
}

}  // namespace

Outcome<std::optional<mqtt::HistoryTime>> HistoryRead::until_of(const Call& call) {
  const auto time = mqtt::parse_history_time(call.text("until"));
  if (!time && call.has("until")) {
    return problem(kInvalid, fmt::format("`until` must be {}.", mqtt::kTimeForms));
  }
  return time;
}

HistoryRead::~HistoryRead() {
  if (number_) {  // If the visit fails, the front ends the read by itself.
    static_cast<void>(
        call_.visits().front(ThreadIndex(0), [&](front::Front& front, front::Turn& turn) {
          front.operator_messages(turn).reads.end(*number_);
        }));
  }
}

Outcome<void> HistoryRead::fetch() {
  const auto start = mqtt::parse_history_start(range_.start.empty() ? "first" : range_.start);
  if (!start) {
    return problem(kInvalid, fmt::format("The history cannot be read: {}.", start.error().text));
  }
  const std::string filter = range_.filter.empty() ? "#" : range_.filter;
  if (range_.history.contains('.') || mqtt::TopicFilter::from_checked(filter).is_shared()) {
    return problem(kInvalid, "A history is read as a whole, and with a filter that is not shared.");
  }
  used_ = 0;
  batch_ = {};
  const auto visited =
      call_.visits().front(ThreadIndex(0), [&](front::Front& front, front::Turn& turn) {
        front::OperatorReads& reads = front.operator_messages(turn).reads;
        if (!number_) {
          number_ = reads.begin({range_.history, *start, filter});
        }
        batch_ = reads.take(*number_);
      });
  return visited && batch_.fault ? problem_of_read(*batch_.fault) : visited;
}

Outcome<const HistoryRead::Item*> HistoryRead::peek(Instant deadline) {
  const Instant last_chance = deadline + front::HistoryCursor::kStartTime + std::chrono::seconds(1);
  while (used_ == batch_.items.size()) {
    const bool was_empty = number_ && batch_.items.empty();
    position_ = batch_.position.empty() ? position_ : batch_.position;
    is_at_end_ = batch_.is_at_end;
    if (is_at_end_ || (!position_.empty() && call_.host().now() >= deadline)) {
      return nullptr;
    }
    if (was_empty && !call_.visits().pause(last_chance)) {
      return problem_of_read(front::HistoryFault::kUnavailable);
    }
    if (const auto fetched = fetch(); !fetched) {
      return fail(fetched.error());
    }
  }
  const Item& item = batch_.items[used_];
  is_at_end_ = records::to_milliseconds(item.time) >= until_milliseconds();
  return is_at_end_ ? nullptr : &item;
}

}  // namespace godwit::admin
