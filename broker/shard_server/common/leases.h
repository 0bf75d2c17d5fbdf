// A lease says how long a process may do two things without hearing from a shard's leader: own
// sessions (P-7), and skip the shard for publishes that match no subscription there (P-1).
//
// Twice a second, each process requests leases from the others. A leader grants one if a quorum has
// confirmed its leadership since the request arrived. The requester counts the lease from the time
// of its request. The leader counts a tenth longer, from the time of its reply. Each side uses its
// own clock.
//
//   request           2.5 s                5 s
//      ├──── fresh ─────┼────── stale ──────┤ expired
//      clients are      clients are         clients are
//      served           suspended           disconnected
//
// A process does nothing under a stale lease, so a leader may end the attachment of a dead node as
// soon as its lease is stale. A renewal names the attachment, and so tells a process that was only
// late whether its clients may go on.
//
// A process names both times in each request. A leader that has heard no request of a process
// counts the longest lease for it.
//
// The shard server has one `Leases`, and each leadership has a `GrantedLeases`. Both are used on
// the shard server's thread. Pure.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/time.h"
#include "broker/records/peers/peer_batch.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

inline constexpr Duration kOwnerLease = std::chrono::seconds(5);
inline constexpr Duration kOwnerLeaseMin = std::chrono::seconds(2);
inline constexpr Duration kLeaseFreshMax = std::chrono::milliseconds(2'500);
// A process asks this many times while one lease is fresh.
inline constexpr int kRequestsWhileFresh = 5;
// A leader counts this for a lease on routes, because a node of 0.1.0 relies on routes so long.
inline constexpr Duration kRoutesValidity = std::chrono::seconds(3);
// Only this many requests are remembered; the lease for an older request would have expired.
inline constexpr std::size_t kLeaseRequestsMax = kRequestsWhileFresh * kOwnerLease / kLeaseFreshMax;
// A node without a lease needs so many witnesses to rely on routes (witnesses.h).
inline constexpr std::size_t kVouchesMin = 3;

// Adds a tenth, because the clocks of two nodes may differ in speed by that much.
[[nodiscard]] constexpr Duration with_margin(Duration duration) { return duration + duration / 10; }

// The leases that this process requests and holds.
class Leases {
 public:
  // `length` is that of a lease on sessions, from kOwnerLeaseMin to kOwnerLease.
  explicit Leases(Duration length = kOwnerLease) : length_(length) {}

  [[nodiscard]] Duration length() const { return length_; }
  // This is also the length of a lease on routes, which must not outlast an attachment: leaders
  // wait only for attached nodes.
  [[nodiscard]] Duration fresh_length() const { return std::min(length_, kLeaseFreshMax); }
  [[nodiscard]] Duration interval() const { return fresh_length() / kRequestsWhileFresh; }

  // Returns the number of a new request to `node`, or 0 if the last is less than `interval` old.
  [[nodiscard]] std::uint64_t ask(NodeId node, Instant now);
  // Returns nothing for a request that is too old.
  [[nodiscard]] std::optional<Instant> asked_at(NodeId node, std::uint64_t request);
  // Makes the next request due now, because earlier requests may be lost.
  void ask_again(NodeId node) { asked_[node].next = Instant::min(); }

  void forget(NodeId node) { asked_.erase(node); }
  // Records a lease that a leader has granted.
  void renewed(NodeId by, const records::Lease& lease, Instant now);
  // Renews the lease of a shard that this node leads; a quorum confirmed that at `confirmed`.
  void leads(ShardId shard, records::Attachment attachment, Instant confirmed, Instant now);
  // Records the attachment under which sessions are opened from now on.
  void attached(ShardId shard, records::Attachment attachment, Instant now);
  // Records that this node has the shard's routes at least up to entry `applied`.
  void knows(ShardId shard, raft::LogIndex applied);

  // Lets the fronts rely on the shard's routes for longer, because witnesses vouch for them.
  void vouched(ShardId shard, Instant until);
  // Does the same, because another node lends its own right (P-32).
  void borrowed(ShardId shard, Instant until) {
    Held& its = held(shard);
    raise(its, its.lease.knows_routes_until, until);
  }
  [[nodiscard]] Instant vouched_until(ShardId shard) { return held(shard).vouched_until; }
  [[nodiscard]] const records::LeaseState& state(ShardId shard) { return held(shard).lease; }
  // Sets one of the fields that no leader grants.
  template <class Value>
  void change(ShardId shard, Value records::LeaseState::* field, Value value) {
    if (Held& its = held(shard); std::exchange(its.lease.*field, value) != value) {
      its.is_news = has_news_ = true;
    }
  }

  // A process that abstains ends its leases on sessions and takes no new ones, so it serves nobody.
  void abstain(bool abstains, Instant now);
  [[nodiscard]] bool abstains() const { return abstains_; }
  // Returns true while the lease on routes lasts, or witnesses vouch for them.
  [[nodiscard]] bool may_skip(ShardId shard, Instant now) const;
  // Returns true if the lease on sessions is stale, and `review` has not found it lost.
  [[nodiscard]] bool is_stale(ShardId shard, Instant now) const;
  [[nodiscard]] bool may_own(ShardId shard, Instant now) const;
  [[nodiscard]] bool is_fresh(ShardId shard, Instant now) const;
  // Returns when the lease was last granted after a loss, or for the first time.
  [[nodiscard]] Instant running_since(ShardId shard) const;
  // Returns true if it renews a fresh lease of the same attachment, so that its place among other
  // answers does not matter (P-7).
  [[nodiscard]] bool prolongs(const records::Lease& lease, Instant now) const;
  // Returns true while the lease on the shard's routes lasts. The local replica then has all that
  // the leader had applied when the lease was requested.
  [[nodiscard]] bool knows_routes(ShardId shard, Instant now) const;
  // Returns the time of that request, or the lowest time if there was none.
  [[nodiscard]] Instant has_all_until(ShardId shard) const;
  // Returns true if a front has read the publish under a lease that is lost since (P-22).
  [[nodiscard]] bool is_outlived(const records::Publish& publish, std::size_t shard_count) const;
  // Returns the leases that have changed since the last call, for the fronts.
  [[nodiscard]] std::vector<records::LeaseState> take_news();

  struct Review {
    // The sessions of these shards may have other owners now. Each loss is reported once.
    std::vector<ShardId> lost;
    bool has_stale = false;
  };
  [[nodiscard]] Review review(Instant now);

 private:
  struct Asked {
    std::uint64_t number = 0;  // Number of the last request.
    std::deque<Instant> at;    // Times of the latest requests, oldest first.
    Instant next = Instant::min();
  };
  struct Held {
    records::LeaseState lease;
    // Each granted lease on routes becomes valid when this node has applied the given entry.
    std::vector<std::pair<raft::LogIndex, Instant>> routes;
    Instant routes_leased_until = Instant::min();  // Without what witnesses have added.
    Instant vouched_until = Instant::min();
    records::Attachment attachment;  // Sessions were opened under this one.
    bool is_running = false;         // The lease was granted, and its end is not noted yet.
    bool is_news = false;
    Instant lost_at = Instant::min();  // The last lease that was lost was fresh until then.
    Instant running_since = kNever;
  };
  Held& held(ShardId shard);
  // Counts a new lease on sessions from `from`. Returns false if the current one is stale and the
  // leader has named no attachment, because the sessions may or may not be lost then.
  [[nodiscard]] bool renew(Held& held, records::Attachment attachment, Instant from, Instant now);
  void lose(Held& held);
  void lease_routes(Held& held, Instant until);
  void raise(Held& held, Instant& until, Instant to);

  const Duration length_;
  std::map<NodeId, Asked> asked_;
  std::map<ShardId, Held> held_;
  bool has_news_ = false;  // Some element of `held_` has `is_news` set.
  std::vector<ShardId> lost_;
  bool abstains_ = false;
  Instant last_lost_at_ = Instant::min();  // The latest of all shards.
  Instant next_review_ = kNever;           // No running lease is stale before this time.
};

// The lease lengths that the latest process of each other node has named.
class LeaseLengths {
 public:
  struct Lengths {
    Duration whole = kOwnerLease;
    Duration fresh = kOwnerLease;
  };
  // A length that is out of range counts as the longest. A node of an earlier version sends 0.
  void hear(NodeId node, const records::LaneId& process, Lengths named);
  void forget(NodeId node) { named_.erase(node); }
  [[nodiscard]] Lengths of(NodeId node, const records::LaneId& process) const;

 private:
  std::map<NodeId, std::pair<records::LaneId, Lengths>> named_;
};

// The leases that a shard's leader has granted. The leader has to wait until they expire.
class GrantedLeases {
 public:
  // The former leader may have granted any lease until `begin`.
  explicit GrantedLeases(Instant begin);

  // Records a grant. If `routes` is true, the node may also rely on the routes that it has.
  void allow(NodeId node, Instant now, bool routes);
  void confirm(NodeId node, raft::LogIndex routes);

  // Returns true if `length` has passed on the node's clock since its last lease began.
  [[nodiscard]] bool has_lost_sessions(NodeId node, Instant now,
                                       Duration length = kOwnerLease) const;
  // Returns true if the node has the routes up to `index`, or no longer skips this shard.
  [[nodiscard]] bool knows_routes(NodeId node, raft::LogIndex index, Instant now) const;

  // --- nodes that may rely on witnesses ----------------------------------------------------------

  // The revocation of a node's routes. The node's next lease on routes makes it void.
  struct Revoking {
    std::uint64_t number = 0;
    std::set<NodeId> asked;  // Witnesses.
    std::set<NodeId> done;
  };
  [[nodiscard]] std::map<NodeId, Revoking>& revoking() { return revoking_; }
  // Returns true if too few of the witnesses can still vouch for the node's routes.
  [[nodiscard]] bool is_revoked(NodeId node, const std::set<NodeId>& witnesses) const;
  // Returns true if witnesses may let an enrolled node rely on routes that end before `index`.
  [[nodiscard]] bool may_rely_on_less(NodeId node, raft::LogIndex index,
                                      const std::set<NodeId>& witnesses) const;
  [[nodiscard]] Instant routes_granted_at(NodeId node) const { return of(node).routes; }
  [[nodiscard]] bool has_renewed_since(NodeId node, Instant time) const {
    return of(node).routes > std::max(time, begin_);
  }
  void forget(NodeId node) {
    nodes_.erase(node);
    revoking_.erase(node);
  }

 private:
  struct Allowed {
    Instant sessions;
    Instant routes;
    raft::LogIndex known;
  };
  [[nodiscard]] Allowed of(NodeId node) const;

  const Instant begin_;
  std::map<NodeId, Allowed> nodes_;
  std::map<NodeId, Revoking> revoking_;
};

}  // namespace godwit::shard_server
