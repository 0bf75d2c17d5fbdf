// LogSize tracks the size of a log in bytes. A count of entries does not bound the disk space,
// because their sizes differ by a factor of a million.
//
// The class is pure. A Group owns the object and uses it on the group's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "cluster/raft/types/ids.h"

namespace godwit::replica {

class LogSize {
 public:
  void add(raft::LogIndex index, std::size_t bytes) {
    if (runs_.empty() || runs_.back().bytes >= kRunBytes) {
      runs_.push_back({});
    }
    runs_.back().last = index;
    runs_.back().bytes += bytes;
    bytes_ += bytes;
  }
  // Accounts for the entries `first` to `last` that exist at startup; `bytes` is an estimate.
  void begin(raft::LogIndex first, raft::LogIndex last, std::size_t bytes) {
    if (first > last) {
      return;
    }
    const std::uint64_t entries = last.value() + 1 - first.value();
    const std::size_t runs = bytes / kRunBytes + 1;
    for (std::size_t run = 1; run <= runs; ++run) {
      runs_.push_back({raft::LogIndex(first.value() + entries * run / runs - 1), bytes / runs});
      bytes_ += bytes / runs;
    }
  }
  // Records that the entries up to `last` are removed.
  void remove(raft::LogIndex last) {
    for (; !runs_.empty() && runs_.front().last <= last; runs_.pop_front()) {
      bytes_ -= runs_.front().bytes;
    }
  }

  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  // Returns the last index that can be removed if at least `bytes` must stay; 0 means none.
  [[nodiscard]] raft::LogIndex last_before(std::size_t bytes) const {
    raft::LogIndex last;
    std::size_t left = bytes_;
    for (const Run& run : runs_) {
      if (left < run.bytes + bytes) {
        break;
      }
      left -= run.bytes;
      last = run.last;
    }
    return last;
  }

 private:
  static constexpr std::size_t kRunBytes = std::size_t{1} << 20U;
  struct Run {
    raft::LogIndex last;
    std::size_t bytes = 0;
  };

  std::deque<Run> runs_;
  std::size_t bytes_ = 0;
};

}  // namespace godwit::replica
