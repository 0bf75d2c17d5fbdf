// The leases that shards have granted to this front. A lease on routes lets the front skip a shard
// when a publish matches none of that shard's routes (P-1). A lease on sessions lets it hold the
// connections of the shard's sessions (P-7). A single node needs no lease.
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/front/common/mutant.h"
#include "broker/front/common/settings.h"
#include "broker/records/shard_mail.h"

namespace godwit::front {

class HeldLeases {
 public:
  explicit HeldLeases(const ShardSettings& shards)
      : of_(shards.is_clustered ? shards.count : 0), all_known_until_(end_of(&routes_until)) {}

  void hear(const records::LeaseState& lease, Instant now) {
    records::LeaseState& its = of_.at(lease.shard.value());
    if (sessions_until(its) > Instant::min() && now >= sessions_until(its)) {
      interrupted_.push_back(lease.shard);
    }
    if (now >= routes_until(its)) {
      last_lapse_ = std::max(last_lapse_, routes_until(its));
    }
    its = lease;
    all_known_until_ = end_of(&routes_until);
  }

  // Returns true if this front knows the routes of every shard.
  [[nodiscard]] bool knows_all_routes(Instant now) const {
    return now < all_known_until_ || planted(Mutant::kTrustsOldRoutes);
  }
  [[nodiscard]] Instant all_known_until() const { return all_known_until_; }
  // Returns true if no lease on routes has expired between `then` and `now`.
  [[nodiscard]] bool knew_all_since(Instant then, Instant now) const {
    return then >= last_lapse_ && std::ranges::none_of(of_, [&](const records::LeaseState& its) {
             return then < routes_until(its) && routes_until(its) <= now;
           });
  }
  [[nodiscard]] bool may_own(ShardId shard, Instant now) const {
    return of_.empty() || now < sessions_until(of_.at(shard.value()));
  }
  // Returns the shards whose lease on sessions expired before it was renewed: another process may
  // own those sessions now. Each interruption is returned once.
  [[nodiscard]] std::vector<ShardId> take_interrupted() { return std::exchange(interrupted_, {}); }
  // Returns when the first valid lease on sessions expires, or kNever if none is valid.
  [[nodiscard]] Instant next_end(Instant now) const {
    Instant soonest = kNever;
    for (const records::LeaseState& lease : of_) {
      const Instant until = sessions_until(lease);
      soonest = until > now ? std::min(soonest, until) : soonest;
    }
    return soonest;
  }

 private:
  static Instant routes_until(const records::LeaseState& of) { return of.knows_routes_until; }
  static Instant sessions_until(const records::LeaseState& of) { return of.owns_sessions_until; }
  [[nodiscard]] Instant end_of(Instant (*until)(const records::LeaseState&)) const {
    Instant soonest = kNever;
    for (const records::LeaseState& lease : of_) {
      soonest = std::min(soonest, until(lease));
    }
    return soonest;
  }

  std::vector<records::LeaseState> of_;  // Leases by shard; empty on a single node.
  std::vector<ShardId> interrupted_;
  Instant last_lapse_ = Instant::min();  // Latest expiry of a route lease that was renewed late.
  Instant all_known_until_;
};

}  // namespace godwit::front
