#include "broker/shard_server/server/leases/lane_guard.h"

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void LaneGuard::look(Instant now) {
  const Leases::Review review = held_.review(now);
  give_up(review.lost, std::nullopt);
  if (is_retired_ || (!review.has_stale && stale_.empty())) {
    is_retired_ = shards_.identity().has_cutoffs();
    return;
  }
  std::vector<bool> stale(review.has_stale ? shards_.size() : 0);
  for (std::size_t shard = 0; shard < stale.size(); ++shard) {
    stale[shard] = held_.is_stale(ShardId(static_cast<std::uint16_t>(shard)), now);
  }
  const bool has_changed = stale != stale_;
  if (!has_changed && now < next_look_) {
    return;
  }
  next_look_ = now + kInterval;
  stale_ = std::move(stale);
  const auto is_stale = [this](std::string_view record) { return is_under_stale_lease(record); };
  for (KnownShard& known : shards_.known()) {
    if (Lane& lane = known.client().lane(); has_changed || lane.is_suspended()) {
      lane.set_suspended(review.has_stale && lane.has_any(is_stale));
    }
  }
}

bool LaneGuard::is_under_stale_lease(std::string_view record) const {
  const std::uint64_t publisher = records::publisher_in(record);
  return publisher != 0 && stale_[publisher % stale_.size()];
}

void LaneGuard::give_up(const std::vector<ShardId>& lost, std::optional<ThreadIndex> of_front) {
  if (lost.empty() || is_retired_ || planted(Mutant::kKeepsGivenUp)) {
    return;
  }
  std::vector<bool> is_lost(shards_.size());
  for (const ShardId shard : lost) {
    is_lost.at(shard.value()) = true;
  }
  const auto is_theirs = [&](ThreadIndex front, const records::MessageRecord& message) {
    // `publisher` is the hash that assigned the client's session to its shard.
    return message.publisher != 0 && is_lost[message.publisher % shards_.size()] &&
           of_front.value_or(front) == front;
  };
  for (KnownShard& known : shards_.known()) {
    known.client().lane().give_up(is_theirs, router_.to_fronts());
  }
}

}  // namespace godwit::shard_server
