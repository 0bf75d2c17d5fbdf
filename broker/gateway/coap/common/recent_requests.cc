#include "broker/gateway/coap/common/recent_requests.h"

#include <utility>

#include "broker/gateway/coap/common/settings.h"

namespace godwit::coap {
namespace {

std::uint32_t second_of(Instant time) {
  return static_cast<std::uint32_t>(time.time_since_epoch() / std::chrono::seconds(1));
}

}  // namespace

bool RecentRequests::has(std::uint64_t hash, Instant now) {
  expire(now);
  // A stale number fits again after a wrap, so the walk only ever goes towards older entries.
  std::size_t end = entries_.size();
  for (std::uint32_t at = bucket_of(hash) - first_; at < end; at = entries_[at].previous - first_) {
    if (entries_[at].hash == hash) {
      return true;
    }
    end = at;
  }
  return false;
}

bool RecentRequests::add(std::uint64_t hash, Instant now) {
  expire(now);
  entries_.push_back({hash, 0, second_of(now + Limits::kLifetime)});
  link(entries_.size() - 1);
  if (entries_.size() > entries_max_) {
    entries_.pop_front();
    ++first_;
    return false;
  }
  if (entries_.size() > buckets_.size()) {
    buckets_.assign(2 * buckets_.size(), first_ - 1);
    for (std::size_t position = 0; position < entries_.size(); ++position) {
      link(position);
    }
  }
  return true;
}

void RecentRequests::expire(Instant now) {
  for (; !entries_.empty() && entries_.front().second <= second_of(now); ++first_) {
    entries_.pop_front();
  }
}

void RecentRequests::link(std::size_t position) {
  Entry& entry = entries_[position];
  entry.previous =
      std::exchange(bucket_of(entry.hash), first_ + static_cast<std::uint32_t>(position));
}

}  // namespace godwit::coap
