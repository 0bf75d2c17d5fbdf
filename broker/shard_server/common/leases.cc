#include "broker/shard_server/common/leases.h"

#include <algorithm>
#include <utility>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

using raft::LogIndex;

// --- requesting leases ---------------------------------------------------------------------------

std::uint64_t Leases::ask(NodeId node, Instant now) {
  Asked& asked = asked_[node];
  if (now < asked.next) {
    return 0;
  }
  asked.next = now + interval();
  asked.at.push_back(now);
  if (asked.at.size() > kLeaseRequestsMax) {
    asked.at.pop_front();
  }
  return ++asked.number;
}

void Leases::renewed(NodeId by, const records::Lease& lease) {
  const Asked& asked = asked_[by];
  const std::uint64_t later = asked.number - lease.request;  // Number of newer requests.
  if (lease.request > asked.number || later >= asked.at.size()) {
    return;  // The time of this request is no longer known.
  }
  const Instant at = asked.at[asked.at.size() - 1 - later];
  Held& its = held(lease.shard);
  raise(its, its.lease.owns_sessions_until, at + length_);
  if (lease.routes > 0) {
    its.routes = {LogIndex(lease.routes), at + routes_length()};
  }
}

void Leases::leads(ShardId shard, Instant confirmed) {
  Held& its = held(shard);
  if (confirmed + length_ >= its.lease.owns_sessions_until + interval() / 2) {
    raise(its, its.lease.owns_sessions_until, confirmed + length_);
    raise(its, its.lease.knows_routes_until, confirmed + routes_length());
  }
}

void Leases::knows(ShardId shard, LogIndex applied) {
  Held& its = held(shard);
  if (its.routes && applied >= its.routes->first) {
    raise(its, its.lease.knows_routes_until, its.routes->second);
    its.routes.reset();
  }
}

Leases::Held& Leases::held(ShardId shard) {
  return held_.try_emplace(shard, Held{.lease = {.shard = shard}}).first->second;
}

void Leases::raise(Held& held, Instant& until, Instant to) {
  if (to > until) {
    until = to;
    held.is_news = true;
    has_news_ = true;
  }
}

bool Leases::may_own(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && now < found->second.lease.owns_sessions_until;
}

bool Leases::knows_routes(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && now < found->second.lease.knows_routes_until;
}

Instant Leases::has_all_until(ShardId shard) const {
  const auto found = held_.find(shard);
  return found != held_.end() && found->second.lease.knows_routes_until != Instant::min()
             ? found->second.lease.knows_routes_until - routes_length()
             : Instant::min();
}

std::vector<records::LeaseState> Leases::take_news() {
  std::vector<records::LeaseState> news;
  if (!std::exchange(has_news_, false)) {
    return news;  // The shard server calls this after each entry.
  }
  for (auto& [shard, its] : held_) {
    if (std::exchange(its.is_news, false)) {
      news.push_back(its.lease);
    }
  }
  return news;
}

// --- granting leases -----------------------------------------------------------------------------

GrantedLeases::GrantedLeases(Instant begin)
    : begin_(planted(Mutant::kNewLeaderHurries) ? Instant::min() : begin) {}

void GrantedLeases::allow(NodeId node, Instant now, bool routes) {
  Allowed& allowed = nodes_.try_emplace(node, of(node)).first->second;
  allowed.sessions = now;
  if (routes) {
    allowed.routes = now;
  }
}

void GrantedLeases::confirm(NodeId node, LogIndex routes) {
  Allowed& allowed = nodes_.try_emplace(node, of(node)).first->second;
  allowed.known = std::max(allowed.known, routes);
}

GrantedLeases::Allowed GrantedLeases::of(NodeId node) const {
  const auto found = nodes_.find(node);
  return found != nodes_.end() ? found->second : Allowed{begin_, begin_, {}};
}

bool GrantedLeases::has_lost_sessions(NodeId node, Instant now, Duration length) const {
  return now >= of(node).sessions +
                    with_margin(planted(Mutant::kLeaderImpatient) ? kLeaseInterval : length);
}

bool GrantedLeases::knows_routes(NodeId node, LogIndex index, Instant now) const {
  const Allowed allowed = of(node);
  return allowed.known >= index || planted(Mutant::kRoutesKnownToNobody) ||
         now >= allowed.routes + with_margin(kRoutesValidity);
}

}  // namespace godwit::shard_server
