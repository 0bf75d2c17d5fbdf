// RecentRequests remembers the hashes of requests that must not be carried out twice, each for
// Limits::kLifetime (RFC 7252 section 4.5). An entry takes 20 bytes.
//
// The entries are numbered in their order, and each has the number of the one before it in its
// bucket. A chain ends at a number that has gone, so forgetting touches no bucket.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "base/time.h"

namespace godwit::coap {

class RecentRequests {
 public:
  explicit RecentRequests(std::size_t entries_max) : entries_max_(entries_max) {}

  [[nodiscard]] bool has(std::uint64_t hash, Instant now);
  // Returns false if the oldest entry had to go early.
  [[nodiscard]] bool add(std::uint64_t hash, Instant now);

 private:
  struct Entry {
    std::uint64_t hash;
    std::uint32_t previous;
    std::uint32_t second;
  };

  std::uint32_t& bucket_of(std::uint64_t hash) { return buckets_[hash & (buckets_.size() - 1)]; }
  void expire(Instant now);
  void link(std::size_t position);

  const std::size_t entries_max_;
  std::deque<Entry> entries_;
  std::vector<std::uint32_t> buckets_ = {0};  // Each has the number of its newest entry.
  std::uint32_t first_ = 1;                   // This is the number of the oldest entry. It wraps.
};

}  // namespace godwit::coap
