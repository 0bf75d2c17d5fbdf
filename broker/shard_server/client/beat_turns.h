// BeatTurns chooses the member of a shared group for the messages that have waited for a beat. All
// nodes take the same one in a beat, so that their messages share an entry. A node departs from
// that choice when its own shares would become uneven.
//
// Owned by a group's way. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/encoding/siphash.h"

namespace godwit::shard_server {

class BeatTurns {
 public:
  static constexpr std::uint64_t kRunMax = 64;  // A member gets at most so many messages in a row.

  // Call this when the list of members has changed.
  void begin_anew(std::size_t members) {
    counts_.assign(members, 0);
    sent_ = left_ = 0;
  }

  // Returns the place of the member in the list.
  [[nodiscard]] std::size_t next(std::uint64_t beat) {
    if (beat != beat_) {
      // Each member has one beat of a cycle. The cycles differ, or a device with the right period
      // would always meet the same member.
      place_ = (beat + siphash({beat / counts_.size(), 0}, {}) % counts_.size()) % counts_.size();
      enter(beat);
      begin_run();
    } else if (left_ == 0) {
      place_ = (place_ + 1) % counts_.size();
      begin_run();
    }
    --left_;
    ++sent_;
    ++counts_[place_];
    return place_;
  }

 private:
  static constexpr std::uint64_t kMemoryBeats = 256;
  static constexpr std::uint64_t kLeadDivisor = 16;  // No member leads by more of its recent share.

  void enter(std::uint64_t beat) {
    sent_ >>= std::min<std::uint64_t>(beat / kMemoryBeats - beat_ / kMemoryBeats, 63);
    beat_ = beat;
  }
  void begin_run() {
    const auto least = std::ranges::min_element(counts_);
    const std::uint64_t limit = *least + 1 + sent_ / counts_.size() / kLeadDivisor;
    if (counts_[place_] >= limit) {
      place_ = static_cast<std::size_t>(least - counts_.begin());
    }
    left_ = std::min(kRunMax, 2 * (limit - *least));
  }

  std::vector<std::uint64_t> counts_;
  std::uint64_t sent_ = 0;  // The messages of the last few hundred beats.
  std::uint64_t beat_ = 0;
  std::size_t place_ = 0;
  std::uint64_t left_ = 0;  // The rest of the run.
};

}  // namespace godwit::shard_server
