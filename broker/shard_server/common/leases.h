// A lease says how long a process may do two things without hearing from a shard's leader: own
// sessions (P-7), and skip the shard for publishes that match no subscription there (P-1).
//
// Five times in a lease, each process requests leases from the others. A leader grants one if a
// quorum has confirmed its leadership since the request arrived. The requester counts the lease
// from the time of its request. The leader counts a tenth longer, from the time of its reply. Each
// side uses its own clock.
//
// A process may choose a shorter lease when it starts, and names its length in each request. A
// leader that has heard no request of a process counts the longest lease for it.
//
//   process ── request 7 ──► leader: waits until a quorum confirms its leadership
//   process ◄── lease 7 ──── leader; the lease on sessions ends 5 s after request 7 was sent
//
// The shard server has one `Leases`, and each leadership has a `GrantedLeases`. Both are used on
// the shard server's thread. Pure.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.h"
#include "broker/records/peers/peer_batch.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

inline constexpr Duration kLeaseInterval = std::chrono::seconds(1);
inline constexpr Duration kOwnerLease = std::chrono::seconds(5);
inline constexpr Duration kOwnerLeaseMin = std::chrono::seconds(2);
inline constexpr Duration kRoutesValidity = std::chrono::seconds(3);
// Only this many requests are remembered; the lease for an older request would have expired.
inline constexpr std::size_t kLeaseRequestsMax = kOwnerLease / kLeaseInterval;
// Adds a tenth, because the clocks of two nodes may differ in speed by that much.
[[nodiscard]] constexpr Duration with_margin(Duration duration) { return duration + duration / 10; }

// The leases that this process requests and holds.
class Leases {
 public:
  // `length` is that of a lease on sessions, from kOwnerLeaseMin to kOwnerLease.
  explicit Leases(Duration length = kOwnerLease) : length_(length) {}

  [[nodiscard]] Duration length() const { return length_; }
  [[nodiscard]] Duration interval() const { return length_ / (kOwnerLease / kLeaseInterval); }
  // A lease on routes never outlasts an attachment, because leaders wait only for attached nodes.
  [[nodiscard]] Duration routes_length() const { return std::min(length_, kRoutesValidity); }

  // Returns the number of a new request to `node`, or 0 if the last is less than `interval` old.
  [[nodiscard]] std::uint64_t ask(NodeId node, Instant now);
  // Makes the next request due now, because earlier requests may be lost.
  void ask_again(NodeId node) { asked_[node].next = Instant::min(); }

  void forget(NodeId node) { asked_.erase(node); }
  // Records a lease that a leader has granted.
  void renewed(NodeId by, const records::Lease& lease);
  // Renews the lease of a shard that this node leads; a quorum confirmed that at `confirmed`.
  void leads(ShardId shard, Instant confirmed);
  // Records that this node has the shard's routes at least up to entry `applied`.
  void knows(ShardId shard, raft::LogIndex applied);

  [[nodiscard]] bool may_own(ShardId shard, Instant now) const;
  // Returns true while the lease on the shard's routes lasts. The local replica then has all that
  // the leader had applied when the lease was requested.
  [[nodiscard]] bool knows_routes(ShardId shard, Instant now) const;
  // Returns the time of that request, or the lowest time if there was none.
  [[nodiscard]] Instant has_all_until(ShardId shard) const;
  // Returns the leases that have changed since the last call, for the fronts.
  [[nodiscard]] std::vector<records::LeaseState> take_news();

 private:
  struct Asked {
    std::uint64_t number = 0;  // Number of the last request.
    std::deque<Instant> at;    // Times of the latest requests, oldest first.
    Instant next = Instant::min();
  };
  struct Held {
    records::LeaseState lease;
    // A granted lease on routes, which becomes valid when this node has applied the given entry.
    std::optional<std::pair<raft::LogIndex, Instant>> routes;
    bool is_news = false;
  };
  Held& held(ShardId shard);
  void raise(Held& held, Instant& until, Instant to);

  const Duration length_;
  std::map<NodeId, Asked> asked_;
  std::map<ShardId, Held> held_;
  bool has_news_ = false;  // Some element of `held_` has `is_news` set.
};

// The lease lengths that the latest process of each other node has named.
class LeaseLengths {
 public:
  // A length that is out of range counts as the longest. A node of an earlier version sends 0.
  void hear(NodeId node, const records::LaneId& process, Duration length) {
    named_[node] = {process, length < kOwnerLeaseMin ? kOwnerLease : std::min(length, kOwnerLease)};
  }
  void forget(NodeId node) { named_.erase(node); }
  [[nodiscard]] Duration of(NodeId node, const records::LaneId& process) const {
    const auto found = named_.find(node);
    return found != named_.end() && found->second.first == process ? found->second.second
                                                                   : kOwnerLease;
  }

 private:
  std::map<NodeId, std::pair<records::LaneId, Duration>> named_;
};

// The leases that a shard's leader has granted. The leader has to wait until they expire.
class GrantedLeases {
 public:
  // The former leader may have granted any lease until `begin`.
  explicit GrantedLeases(Instant begin);

  // Records a grant. If `routes` is true, the node may also rely on the routes that it has.
  void allow(NodeId node, Instant now, bool routes);
  void confirm(NodeId node, raft::LogIndex routes);

  // Returns true if the node's lease of this length has expired, so it has closed its connections
  // of this shard.
  [[nodiscard]] bool has_lost_sessions(NodeId node, Instant now,
                                       Duration length = kOwnerLease) const;
  // Returns true if the node has the routes up to `index`, or no longer skips this shard.
  [[nodiscard]] bool knows_routes(NodeId node, raft::LogIndex index, Instant now) const;

 private:
  struct Allowed {
    Instant sessions;
    Instant routes;
    raft::LogIndex known;
  };
  [[nodiscard]] Allowed of(NodeId node) const;

  const Instant begin_;
  std::map<NodeId, Allowed> nodes_;
};

}  // namespace godwit::shard_server
