// The Reclaimer gives back the space of removed ranges. RocksDB frees it only when a compaction
// happens to pass over a range, and none may ever come for keys that are no longer written.
//
// A RocksStore owns it. A compaction of a range blocks, so a thread runs while there is work.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include "storage/batch.h"

namespace godwit::storage::rocks {

struct Engine;

class Reclaimer {
 public:
  explicit Reclaimer(Engine& engine) : engine_(engine) {}
  // Interrupts a compaction that runs.
  ~Reclaimer();
  Reclaimer(const Reclaimer&) = delete;
  Reclaimer& operator=(const Reclaimer&) = delete;

  // Notes the removed ranges of a batch. Thread: the one that has written it.
  void add(const Batch& removal);
  // Begins to compact the ranges that no snapshot holds, unless earlier ones are still at work.
  // Always call it from the same thread.
  void look();

 private:
  using Range = std::tuple<Table, std::string, std::string>;

  [[nodiscard]] std::vector<Range> take_due();
  void compact(const std::vector<Range>& ranges) const;

  Engine& engine_;
  std::mutex mutex_;
  // This maps a range to the sequence number of its removal. Each group has one range in each
  // table, which bounds the map. It is guarded by mutex_.
  std::map<Range, std::uint64_t> waiting_;
  std::atomic<bool> is_working_ = false;
  std::thread thread_;
};

}  // namespace godwit::storage::rocks
