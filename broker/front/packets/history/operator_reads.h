// OperatorReads reads histories for the administration, which fetches what has gathered from time
// to time. No access rule applies.
//
// Thread: the front's. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/front/packets/history/cursors.h"

namespace godwit::front {

class OperatorReads {
 public:
  struct Item {
    std::string record;
    records::ShardTime time;
    std::chrono::milliseconds age;
    std::string position;  // It is the one behind this message.
  };
  struct Batch {
    std::vector<Item> items;
    std::string position;  // It is behind the items, and empty until the start is found.
    bool is_at_end = false;
    std::optional<HistoryFault> fault;
    records::ShardTime began = {};
  };

  OperatorReads(HistoryCursors& cursors, const Instant& now) : cursors_(cursors), now_(now) {}

  // Returns the number of the read, or 0 at the limit of readers.
  [[nodiscard]] std::uint64_t begin(HistoryCursor::Order order);
  [[nodiscard]] Batch take(std::uint64_t number);
  void end(std::uint64_t number);

 private:
  static constexpr std::size_t kBatchBytesMax = std::size_t{1} << 20U;
  // A caller that could not end its read has not fetched anything for so long.
  static constexpr Duration kAbandoned = std::chrono::minutes(1);

  struct Read {
    std::vector<Item> items = {};
    std::size_t bytes = 0;
    Instant taken;
  };

  void gather(std::uint64_t number);

  HistoryCursors& cursors_;
  const Instant& now_;
  std::map<std::uint64_t, Read> reads_;
};

}  // namespace godwit::front
