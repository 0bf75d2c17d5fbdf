// Latencies is a histogram of times with fixed memory. A percentile is at most 7 % too high.
//
// The class is a pure value.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <map>

#include "base/time.h"

namespace godwit::cli {

class Latencies {
 public:
  void add(Duration time) {
    const auto microseconds =
        static_cast<std::uint64_t>(std::max<std::int64_t>(time / std::chrono::microseconds(1), 0));
    const auto shift = static_cast<unsigned>(std::bit_width(microseconds >> (kStepBits + 1)));
    ++counts_.at((shift << kStepBits) + (microseconds >> shift));
    ++count_;
    longest_ = std::max(longest_, microseconds);
  }

  [[nodiscard]] std::uint64_t count() const { return count_; }

  // Returns the microseconds that this share of the times does not exceed.
  [[nodiscard]] std::uint64_t percentile(double share) const {
    std::uint64_t seen = 0;
    for (std::size_t bucket = 0; bucket < counts_.size(); ++bucket) {
      seen += counts_.at(bucket);
      if (seen > 0 && static_cast<double>(seen) >= share * static_cast<double>(count_)) {
        return std::min(end_of(bucket) - 1, longest_);
      }
    }
    return 0;
  }

  // Returns the counts by the power of two, in microseconds, that their times stay below.
  [[nodiscard]] std::map<std::uint64_t, std::uint64_t> octaves() const {
    std::map<std::uint64_t, std::uint64_t> all;
    for (std::size_t bucket = 0; bucket < counts_.size(); ++bucket) {
      if (counts_.at(bucket) > 0) {
        all[std::bit_ceil(end_of(bucket))] += counts_.at(bucket);
      }
    }
    return all;
  }

 private:
  static constexpr unsigned kStepBits = 4;  // Each power of two has sixteen buckets.

  [[nodiscard]] static std::uint64_t end_of(std::size_t bucket) {
    const std::size_t shift = std::max<std::size_t>(bucket >> kStepBits, 1) - 1;
    return (bucket - (shift << kStepBits) + 1) << shift;
  }

  std::array<std::uint64_t, 64U << kStepBits> counts_{};
  std::uint64_t count_ = 0;
  std::uint64_t longest_ = 0;
};

}  // namespace godwit::cli
