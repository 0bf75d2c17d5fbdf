// The leases that shards have granted to this front. A lease on routes lets the front skip a shard
// when a publish matches none of that shard's routes (P-1). A lease on sessions lets it hold the
// connections of the shard's sessions (P-7). A single node needs no lease.
//
// Thread: the front's. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "broker/front/common/mutant.h"
#include "broker/front/common/settings.h"
#include "broker/records/shard_mail.h"

namespace godwit::front {

class HeldLeases {
 public:
  explicit HeldLeases(const ShardSettings& shards)
      : of_(shards.is_clustered ? shards.count : 0), all_known_until_(first_end_of_routes()) {}

  void hear(const records::LeaseState& lease, Instant now) {
    records::LeaseState& its = of_.at(lease.shard.value());
    // Witnesses prolong only the routes, which changes nothing for the sessions.
    const bool had_one = its.owns_sessions_until > Instant::min() &&
                         (lease.owns_sessions_until != its.owns_sessions_until ||
                          lease.fresh_until != its.fresh_until);
    if (lease.is_interrupted || (had_one && now >= its.owns_sessions_until)) {
      interrupted_.push_back(lease.shard);
    }
    has_changed_ = has_changed_ || lease.is_interrupted || lease.closed_below != its.closed_below ||
                   (had_one && now >= its.fresh_until);
    if (now >= routes_until(its)) {
      last_lapse_ = std::max(last_lapse_, routes_until(its));
    }
    note_if_stale(its, now);
    full_ += (lease.is_full ? 1 : 0) - (its.is_full ? 1 : 0);
    its = lease;
    all_known_until_ = first_end_of_routes();
    has_vouched_ = std::ranges::any_of(of_, [](const records::LeaseState& one) {
      return one.knows_routes_until > one.owns_sessions_until;
    });
    find_next_change();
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
    return of_.empty() || now < of_.at(shard.value()).owns_sessions_until;
  }
  // A shard is down while it gives no lease, and witnesses let this front serve without it.
  [[nodiscard]] bool may_have_down_shards() const { return has_vouched_; }
  [[nodiscard]] bool is_down(ShardId shard, Instant now) const {
    return !of_.empty() && state(shard).is_down(now);
  }
  [[nodiscard]] bool is_cut_off(ShardId shard, records::Epoch connection) const {
    return !of_.empty() && connection < state(shard).closed_below;
  }
  [[nodiscard]] bool has_full_shards() const { return full_ > 0; }
  [[nodiscard]] bool is_full(ShardId shard) const { return full_ > 0 && state(shard).is_full; }
  // Requires a cluster.
  [[nodiscard]] const records::LeaseState& state(ShardId shard) const {
    return of_.at(shard.value());
  }
  [[nodiscard]] bool is_fresh(ShardId shard, Instant now) const {
    return of_.empty() || now < of_.at(shard.value()).fresh_until;
  }
  // Returns the last time at which a lease on sessions went stale, as far as `take_lost` has seen.
  [[nodiscard]] Instant went_stale() const { return went_stale_; }
  // Returns when a lease on sessions first differs from what it was at the last `take_lost`.
  [[nodiscard]] Instant next_change() const { return next_change_; }
  // Returns, in order, the shards that have no lease on sessions, or have been without one since
  // the last call.
  [[nodiscard]] std::vector<ShardId> take_lost(Instant now) {
    std::vector<ShardId> lost;
    for (std::size_t place = 0; place < of_.size(); ++place) {
      const ShardId shard(static_cast<std::uint16_t>(place));
      note_if_stale(of_[place], now);
      if (!may_own(shard, now) || std::ranges::count(interrupted_, shard) > 0) {
        lost.push_back(shard);
      }
    }
    interrupted_.clear();
    has_changed_ = false;
    taken_at_ = now;
    find_next_change();
    return lost;
  }

 private:
  static Instant routes_until(const records::LeaseState& of) { return of.knows_routes_until; }
  [[nodiscard]] Instant first_end_of_routes() const {
    Instant soonest = kNever;
    for (const records::LeaseState& lease : of_) {
      soonest = std::min(soonest, routes_until(lease));
    }
    return soonest;
  }
  void note_if_stale(const records::LeaseState& lease, Instant now) {
    if (now >= lease.fresh_until) {
      went_stale_ = std::max(went_stale_, lease.fresh_until);
    }
  }
  void find_next_change() {
    next_change_ = has_changed_ ? Instant::min() : kNever;
    for (const records::LeaseState& lease : of_) {
      for (const Instant change : {lease.fresh_until, lease.owns_sessions_until}) {
        next_change_ = change > taken_at_ ? std::min(next_change_, change) : next_change_;
      }
    }
  }

  std::vector<records::LeaseState> of_;  // Leases by shard; empty on a single node.
  std::vector<ShardId> interrupted_;
  bool has_changed_ = false;  // A lease that was not fresh has been renewed since `taken_at_`.
  bool has_vouched_ = false;
  int full_ = 0;  // So many shards are full.
  Instant taken_at_ = Instant::min();
  Instant next_change_ = kNever;
  Instant went_stale_ = Instant::min();
  Instant last_lapse_ = Instant::min();  // Latest expiry of a route lease that was renewed late.
  Instant all_known_until_;
};

}  // namespace godwit::front
