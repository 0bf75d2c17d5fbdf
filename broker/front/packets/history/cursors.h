// HistoryCursors holds the cursors of a front, for clients and operators. It sends and repeats
// their asks, and brings them the answers.
//
// Thread: the front's. Pure.
#pragma once

#include <array>
#include <functional>
#include <map>

#include "broker/front/packets/history/cursor.h"
#include "broker/front/shards/shard_link.h"

namespace godwit::front {

// Returns a sentence without its full stop.
[[nodiscard]] std::string_view explain(HistoryFault fault);

class HistoryCursors {
 public:
  HistoryCursors(const FrontSettings& settings, ShardLink& link, MetricSheet& metrics);

  // Returns the number of a new cursor, or nothing at the limit. `changed` gets that number when
  // the cursor has news. It may close any cursor.
  using Changed = std::function<void(std::uint64_t)>;
  [[nodiscard]] std::optional<std::uint64_t> open(HistoryCursor::Order order, Changed changed,
                                                  Instant now);
  void close(std::uint64_t number);
  [[nodiscard]] HistoryCursor& at(std::uint64_t number) { return all_.at(number).cursor; }
  // Call it after taking messages.
  void ask(std::uint64_t number, Instant now);
  void count_read() { read_.increment(); }
  void count(HistoryFault fault) { faults_.at(static_cast<std::size_t>(fault))->increment(); }

  void take(const records::HistorySlice& slice, Instant now);
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const { return next_look_; }

 private:
  struct Entry {
    HistoryCursor cursor;
    Changed changed;
  };

  const FrontSettings& settings_;
  ShardLink& link_;
  Metric& count_;
  Metric& read_;
  std::array<Metric*, static_cast<std::size_t>(HistoryFault::kCount)> faults_{};
  std::map<std::uint64_t, Entry> all_;
  std::uint64_t opened_ = 0;
  Instant next_look_ = kNever;
};

}  // namespace godwit::front
