#include "broker/front/packets/history/cursors.h"

#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {
namespace {

struct FaultRow {
  std::string_view label;
  std::string_view sentence;
};
// The rows are in the order of HistoryFault.
constexpr FaultRow kFaultRows[] = {
    {"invalid", "the subscription is not valid"},
    {"not_authorized", "a reader needs the right to subscribe to $history/NAME, and to the filter"},
    {"persistent",
     "a reader needs a session that ends with its connection, and resumes by its start"},
    {"too_many", "this node or connection has too many readers of histories"},
    {"unknown", "there is no history of this name"},
    {"trimmed",
     "the limits of the history have removed messages from this start on; `first`, or `kept:` "
     "before a time, gives what is left"},
    {"other_life",
     "the start is a position of another history, or from before a restore, which may have lost "
     "later messages; `first`, or `kept:` before a time, gives what is left"},
    {"unavailable", "a part of the history has no leader, or is not made yet"}};

}  // namespace

std::string_view explain(HistoryFault fault) {
  return kFaultRows[static_cast<std::size_t>(fault)].sentence;
}

HistoryCursors::HistoryCursors(const FrontSettings& settings, ShardLink& link, MetricSheet& metrics)
    : settings_(settings),
      link_(link),
      count_(metrics.add({MetricKind::kGauge, "godwit_history_readers", "Readers of histories."})),
      read_(metrics.add({MetricKind::kCounter, "godwit_history_messages_read_total",
                         "Messages that readers have got from histories."})) {
  for (std::size_t fault = 0; fault < faults_.size(); ++fault) {
    faults_.at(fault) = &metrics.add({MetricKind::kCounter, "godwit_history_read_errors_total",
                                      "Readers of histories that were refused or ended.", "reason",
                                      kFaultRows[fault].label});
  }
}

std::optional<std::uint64_t> HistoryCursors::open(HistoryCursor::Order order, Changed changed,
                                                  Instant now) {
  if (all_.size() >= settings_.history_readers_max) {
    return std::nullopt;
  }
  // A slice is addressed to a node, so it may reach the next process of that node. Each process
  // thus numbers its cursors from another start.
  const std::uint64_t start = planted(Mutant::kCursorsRepeat) ? 0 : settings_.shards.writer;
  const std::uint64_t number = start % (HistoryCursor::kNumberMax / 2) + ++opened_;
  all_.emplace(number, Entry{{settings_, number, std::move(order), now}, std::move(changed)});
  count_.increment();
  ask(number, now);
  return number;
}

void HistoryCursors::close(std::uint64_t number) {
  count_.add(-static_cast<std::int64_t>(all_.erase(number)));
}

void HistoryCursors::ask(std::uint64_t number, Instant now) {
  if (const auto found = all_.find(number); found != all_.end()) {
    next_look_ = std::min(next_look_, found->second.cursor.ask(now, link_.mail().history_asks));
  }
}

void HistoryCursors::take(const records::HistorySlice& slice, Instant now) {
  const std::uint64_t number = HistoryCursor::number_in(slice);
  if (const auto found = all_.find(number); found != all_.end()) {
    found->second.cursor.take(slice, now);
    const Changed changed = found->second.changed;  // It may close the cursor.
    changed(number);
    ask(number, now);
  }
}

void HistoryCursors::advance(Instant now) {
  if (now < next_look_) {
    return;
  }
  next_look_ = kNever;
  for (auto next = all_.begin(); next != all_.end();) {
    const std::uint64_t number = next->first;
    ask(number, now);
    if (next->second.cursor.fault()) {
      const Changed changed = next->second.changed;
      changed(number);
    }
    next = all_.upper_bound(number);
  }
}

}  // namespace godwit::front
