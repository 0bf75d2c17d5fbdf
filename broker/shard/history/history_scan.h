// A HistoryScan answers one ask of a reader with a slice, and does a bounded amount of work for it.
// It changes no replicated state.
//
// It lives for one call on the shard's thread, between two entries. The class is pure.
#pragma once

#include <optional>
#include <vector>

#include "broker/records/commands/history_read.h"
#include "broker/shard/history/topic_terms.h"
#include "broker/shard/state/sessions.h"

namespace godwit::shard {

class HistoryScan {
 public:
  // A unit of work is about that of one message in a block that is in memory.
  static constexpr std::int64_t kWorkMax = 192;
  static constexpr std::size_t kBytesMax = std::size_t{32} << 10U;

  struct Needs {
    const records::Keys& keys;
    StateReader& reader;
    Sessions& sessions;
    Bodies& bodies;
  };
  // `now` may be later than the last entry.
  HistoryScan(const Needs& needs, const records::HistoryAsk& ask, records::ShardTime now);

  // The error says which row is damaged.
  [[nodiscard]] Result<records::HistorySlice> run(std::int64_t work_max = kWorkMax);
  [[nodiscard]] std::int64_t work() const { return work_; }

 private:
  [[nodiscard]] bool is_backward() const {
    return ask_.kind == records::HistoryAsk::Kind::kBackward;
  }
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] std::vector<records::QueueRow> rows_from(std::uint64_t sequence, std::size_t count);
  void find();
  // Returns the messages of the segment that may match the filter.
  [[nodiscard]] SegmentBits candidates_in(std::uint32_t segment);
  // Notes which of the segments from this one on lack the term. That takes one pass over their
  // rows.
  void look_ahead(std::uint32_t term, std::uint32_t segment);
  // Looks at these candidates among the 64 messages from `base` on, and moves on behind them.
  void take_word(std::uint64_t base, std::uint64_t bits);
  void take(const records::QueueRow& row);

  const Needs needs_;
  const records::HistoryAsk& ask_;
  const DurableSession* history_;
  const mqtt::TopicFilter filter_;
  Terms terms_;
  std::uint32_t ahead_from_ = 0;
  std::vector<bool> lacking_;  // For the segments from `ahead_from_` on.
  records::HistorySlice slice_;
  records::BlockNumber last_block_;
  std::int64_t work_ = 1;
  std::int64_t work_max_ = 0;
  bool is_damaged_ = false;
};

}  // namespace godwit::shard
