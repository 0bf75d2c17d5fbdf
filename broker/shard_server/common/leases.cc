#include "broker/shard_server/common/leases.h"

#include <algorithm>
#include <utility>

#include "broker/records/message_record.h"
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

std::optional<Instant> Leases::asked_at(NodeId node, std::uint64_t request) {
  const Asked& asked = asked_[node];
  const std::uint64_t later = asked.number - request;  // Number of newer requests.
  if (request > asked.number || later >= asked.at.size()) {
    return std::nullopt;
  }
  return asked.at[asked.at.size() - 1 - later];
}

void Leases::renewed(NodeId by, const records::Lease& lease, Instant now) {
  const auto at = asked_at(by, lease.request);
  if (!at) {
    return;
  }
  Held& its = held(lease.shard);
  if (!renew(its, lease.attachment, *at, now)) {
    ask_again(by);
  } else if (lease.routes > 0) {
    if (its.routes.size() >= kLeaseRequestsMax) {
      its.routes.erase(its.routes.begin());
    }
    its.routes.emplace_back(LogIndex(lease.routes), *at + fresh_length());
  }
}

void Leases::leads(ShardId shard, records::Attachment attachment, Instant confirmed, Instant now) {
  attached(shard, attachment, now);
  Held& its = held(shard);
  if (confirmed + length_ >= its.lease.owns_sessions_until + interval() &&
      renew(its, attachment, confirmed, now)) {
    lease_routes(its, confirmed + fresh_length());
  }
}

// Under a stale lease the former attachment stays, so that the renewal shows the difference.
void Leases::attached(ShardId shard, records::Attachment attachment, Instant now) {
  Held& its = held(shard);
  if (attachment != records::Attachment() && (!its.is_running || now < its.lease.fresh_until)) {
    its.attachment = attachment;
  }
}

bool Leases::renew(Held& held, records::Attachment attachment, Instant from, Instant now) {
  const bool is_named = attachment != records::Attachment();
  if (held.is_running && now >= held.lease.owns_sessions_until) {
    lose(held);
  }
  if (now >= from + fresh_length() || abstains_) {
    // A renewal that arrives stale only postpones the expiry, and no client is suspended for longer
    // than one lease. It is better off at another node then.
    if (held.is_running && attachment == held.attachment) {
      raise(held, held.lease.owns_sessions_until, std::min(from, held.lease.fresh_until) + length_);
    }
    return true;
  }
  if (held.is_running && now >= held.lease.fresh_until) {
    if (!is_named) {
      return false;
    }
    if (attachment != held.attachment && !planted(Mutant::kResumesLostSessions)) {
      lose(held);
      held.lease.is_interrupted = held.is_news = has_news_ = true;
    }
  }
  held.attachment = is_named ? attachment : held.attachment;
  held.running_since = std::exchange(held.is_running, true) ? held.running_since : now;
  raise(held, held.lease.fresh_until, from + fresh_length());
  raise(held, held.lease.owns_sessions_until, from + length_);
  next_review_ = std::min(next_review_, held.lease.fresh_until);
  return true;
}

void Leases::abstain(bool abstains, Instant now) {
  if (std::exchange(abstains_, abstains) || !abstains) {
    return;
  }
  for (auto& [shard, its] : held_) {
    if (its.is_running) {
      its.lease.fresh_until = its.lease.owns_sessions_until = std::min(now, its.lease.fresh_until);
      lose(its);
      its.lease.is_interrupted = its.is_news = has_news_ = true;
    }
  }
}

void Leases::lose(Held& held) {
  held.is_running = false;
  held.lost_at = held.lease.fresh_until;
  last_lost_at_ = std::max(last_lost_at_, held.lost_at);
  lost_.push_back(held.lease.shard);
}

bool Leases::is_outlived(const records::Publish& publish, std::size_t shard_count) const {
  if (publish.received >= last_lost_at_ || planted(Mutant::kKeepsGivenUp)) {
    return false;
  }
  const std::uint64_t publisher = records::publisher_in(publish.record);
  const auto found = held_.find(ShardId(static_cast<std::uint16_t>(publisher % shard_count)));
  return publisher != 0 && found != held_.end() && publish.received < found->second.lost_at;
}

Leases::Review Leases::review(Instant now) {
  if (now >= next_review_) {
    next_review_ = kNever;
    for (auto& [shard, its] : held_) {
      if (its.is_running && now >= its.lease.owns_sessions_until) {
        lose(its);
      } else if (its.is_running) {
        next_review_ = std::min(next_review_, its.lease.fresh_until);
      }
    }
  }
  return {.lost = std::exchange(lost_, {}), .has_stale = now >= next_review_};
}

void Leases::knows(ShardId shard, LogIndex applied) {
  Held& its = held(shard);
  while (!its.routes.empty() && applied >= its.routes.front().first) {
    lease_routes(its, its.routes.front().second);
    its.routes.erase(its.routes.begin());
  }
}

void Leases::lease_routes(Held& held, Instant until) {
  held.routes_leased_until = std::max(held.routes_leased_until, until);
  raise(held, held.lease.knows_routes_until, until);
}

void Leases::vouched(ShardId shard, Instant until) {
  Held& its = held(shard);
  its.vouched_until = until;
  raise(its, its.lease.knows_routes_until, until);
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

bool Leases::may_skip(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && now < found->second.lease.knows_routes_until;
}

bool Leases::is_stale(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && found->second.is_running && now >= found->second.lease.fresh_until;
}

bool Leases::may_own(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && now < found->second.lease.owns_sessions_until;
}

bool Leases::is_fresh(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && now < found->second.lease.fresh_until;
}

Instant Leases::running_since(ShardId shard) const {
  const auto found = held_.find(shard);
  return found != held_.end() ? found->second.running_since : kNever;
}

bool Leases::prolongs(const records::Lease& lease, Instant now) const {
  return is_fresh(lease.shard, now) && lease.attachment != records::Attachment() &&
         lease.attachment == held_.at(lease.shard).attachment;
}

bool Leases::knows_routes(ShardId shard, Instant now) const {
  const auto found = held_.find(shard);
  return found != held_.end() && now < found->second.routes_leased_until;
}

Instant Leases::has_all_until(ShardId shard) const {
  const auto found = held_.find(shard);
  return found != held_.end() && found->second.routes_leased_until != Instant::min()
             ? found->second.routes_leased_until - fresh_length()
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
      its.lease.is_interrupted = false;
    }
  }
  return news;
}

// --- granting leases -----------------------------------------------------------------------------

void LeaseLengths::hear(NodeId node, const records::LaneId& process, Lengths named) {
  const auto at_most = [](Duration length, Duration longest) {
    return length < kOwnerLeaseMin ? longest : std::min(length, longest);
  };
  const Duration whole = at_most(named.whole, kOwnerLease);
  named_[node] = {process, {whole, at_most(named.fresh, whole)}};
}

LeaseLengths::Lengths LeaseLengths::of(NodeId node, const records::LaneId& process) const {
  const auto found = named_.find(node);
  return found != named_.end() && found->second.first == process ? found->second.second : Lengths();
}

GrantedLeases::GrantedLeases(Instant begin)
    : begin_(planted(Mutant::kNewLeaderHurries) ? Instant::min() : begin) {}

void GrantedLeases::allow(NodeId node, Instant now, bool routes) {
  Allowed& allowed = nodes_.try_emplace(node, of(node)).first->second;
  allowed.sessions = now;
  if (routes) {
    allowed.routes = now;
    revoking_.erase(node);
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

bool GrantedLeases::is_revoked(NodeId node, const std::set<NodeId>& witnesses) const {
  const auto its = revoking_.find(node);
  const auto may_vouch = [&](NodeId witness) {
    return its == revoking_.end() || !its->second.done.contains(witness);
  };
  return std::cmp_less(std::ranges::count_if(witnesses, may_vouch), kVouchesMin) ||
         planted(Mutant::kSkipsWithoutRevoking);
}

bool GrantedLeases::may_rely_on_less(NodeId node, LogIndex index,
                                     const std::set<NodeId>& witnesses) const {
  return of(node).known < index && !is_revoked(node, witnesses);
}

bool GrantedLeases::has_lost_sessions(NodeId node, Instant now, Duration length) const {
  return now >=
         of(node).sessions +
             with_margin(planted(Mutant::kLeaderImpatient) ? std::chrono::seconds(1) : length);
}

bool GrantedLeases::knows_routes(NodeId node, LogIndex index, Instant now) const {
  const Allowed allowed = of(node);
  return allowed.known >= index || planted(Mutant::kRoutesKnownToNobody) ||
         now >= allowed.routes + with_margin(kRoutesValidity);
}

}  // namespace godwit::shard_server
