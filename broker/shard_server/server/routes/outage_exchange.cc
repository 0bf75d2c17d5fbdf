#include "broker/shard_server/server/routes/outage_exchange.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

namespace {

constexpr Duration kOutageInterval = std::chrono::milliseconds(200);
constexpr std::size_t kOutageQueriesMax = 8;
// SUBACKs of a shard that returns may wait for this long.
constexpr Duration kLoanMax = std::chrono::milliseconds(1'500);
constexpr Duration kOutlinePatience = std::chrono::seconds(3);
// Beyond this size in one shard, wills and exchanges wait for the lost shard again.
constexpr std::size_t kParkedBytesMax = std::size_t{8} << 20U;

}  // namespace

void OutageExchange::look(Instant now) {
  if (now < next_look_) {
    return;
  }
  next_look_ = now + kOutageInterval;
  std::erase_if(holds_, [&](const auto& one) {
    if (now >= one.second) {
      needs_.shards.known().at(one.first).front_routes().release();
    }
    return now >= one.second;
  });
  const ServerIdentity& self = needs_.shards.identity();
  if (!self.has(membership::Feature::kLostShards)) {
    return;
  }
  has_lost_shard_ = false;
  records::OutageQuery query;
  for (const KnownShard& known : std::as_const(needs_.shards).known()) {
    const ShardId shard = known.id();
    if (needs_.held.is_fresh(shard, now) || needs_.held.abstains()) {
      outages_.erase(shard);
      needs_.held.change(shard, &records::LeaseState::is_excluded, false);
      needs_.sessions.parked().waive(shard, false);
      continue;
    }
    query.silent.push_back(shard);
    if (needs_.held.vouched_until(shard) < now + kLoanMax / 2) {
      query.lacking.push_back(shard);
    }
    if (Outage& outage = outages_[shard]; is_lost(shard)) {
      has_lost_shard_ = true;
      skip_clean_sessions(known, outage, now);
      park_messages(shard);
    }
  }
  if (!query.silent.empty()) {
    ask(std::move(query), now);
  }
}

void OutageExchange::ask(records::OutageQuery query, Instant now) {
  query.number = ++last_query_;
  queries_.push_back(now);
  if (queries_.size() > kOutageQueriesMax) {
    queries_.pop_front();
  }
  // Three storage nodes have no witnesses.
  std::vector<NodeId> nodes = needs_.sessions.partners();
  std::erase_if(nodes, is_edge);
  if (nodes.size() + (needs_.shards.identity().is_edge ? 0 : 1) > kVouchesMin) {
    for (const NodeId node : nodes) {
      needs_.sessions.to(node).outage_query = query;
    }
  }
}

void OutageExchange::hear(NodeId from, const records::PeerBatch& peer_batch) {
  if (peer_batch.outage_query.number != 0) {
    answer(from, peer_batch.outage_query, needs_.shards.now());
  }
  for (const records::OutageReport& report : peer_batch.outage_reports) {
    hear(from, report, needs_.shards.now());
  }
}

// --- loans ---------------------------------------------------------------------------------------

bool OutageExchange::has_routes(ShardId shard) const {
  const KnownShard& known = needs_.shards.known().at(shard);
  return known.follows_outline() ? known.outline().is_whole() : !needs_.shards.at(shard).kept;
}

void OutageExchange::honour_former_loans() {
  for (const KnownShard& known : needs_.shards.known()) {
    hold_subacks(known.id(), {}, needs_.shards.identity().started + with_margin(kLoanMax));
  }
}

void OutageExchange::hold_subacks(ShardId shard, raft::LogIndex after, Instant until) {
  if (!planted(Mutant::kLendsAndConfirms)) {
    needs_.shards.known().at(shard).front_routes().hold_at(after);
    Instant& end = holds_.try_emplace(shard, until).first->second;
    end = std::max(end, until);
  }
}

// A leader sends no SUBACK without this node while it may rely on the routes. So the loan is safe
// if this node confirms no newer route meanwhile.
void OutageExchange::answer(NodeId node, const records::OutageQuery& query, Instant now) {
  for (const ShardId shard : query.silent) {
    if (needs_.held.is_fresh(shard, now)) {
      continue;
    }
    const KnownShard& known = needs_.shards.known().at(shard);
    // A node without the routes has a say too, once it has had the time to get a lease.
    const bool relies = has_routes(shard) && needs_.held.state(shard).is_down(now);
    const bool is_unserved =
        !needs_.held.may_own(shard, now) && now >= needs_.shards.identity().started + kOwnerLease;
    records::OutageReport report{.shard = shard,
                                 .query = query.number,
                                 .is_down = relies || is_unserved,
                                 .is_excluded = is_excluded(shard),
                                 .routes = known.routes_changed_at().value(),
                                 .applied = known.follows_outline() ? 0 : known.applied().value()};
    const bool is_asked = relies && std::ranges::binary_search(query.lacking, shard);
    asked_for_loan_ = is_asked ? now : asked_for_loan_;
    if (is_asked && may_lend_) {
      const Duration left =
          std::min(needs_.held.state(shard).knows_routes_until - now, with_margin(kLoanMax));
      report.loan = std::chrono::floor<std::chrono::milliseconds>(left - left / 10);
      hold_subacks(shard, known.applied(), now + left);
    }
    needs_.sessions.to(node).outage_reports.push_back(report);
  }
}

void OutageExchange::hear(NodeId from, const records::OutageReport& report, Instant now) {
  const auto found = outages_.find(report.shard);
  const std::uint64_t later = last_query_ - report.query;
  if (found == outages_.end() || later >= queries_.size()) {
    return;
  }
  Outage& outage = found->second;
  if (report.is_down) {
    outage.down_at[from] = report.query;
  }
  if (report.is_down && report.is_excluded) {
    exclude(report.shard);
  }
  KnownShard& known = needs_.shards.known().at(report.shard);
  if (report.loan > Duration()) {
    // The lender that has asked for less may have gone.
    if (const raft::LogIndex needed(std::max<std::uint64_t>(report.routes, 1));
        needed <= outage.needed || report.query >= outage.needed_at + kOutageQueriesMax) {
      outage.needed = needed;
      outage.needed_at = report.query;
    }
    if (has_routes(report.shard) &&
        (known.applied().value() >= report.routes || planted(Mutant::kBorrowsWithOldRoutes))) {
      rare_branch<"a node borrows the right to rely on routes">();
      needs_.held.borrowed(report.shard, queries_[queries_.size() - 1 - later] +
                                             std::min<Duration>(report.loan, kLoanMax));
    }
  }
  if ((known.applied() < outage.needed || !has_routes(report.shard)) &&
      report.applied >= outage.needed.value() && !needs_.held.may_skip(report.shard, now) &&
      now >= std::max(outage.outline_asked, known.outline().last_piece_at()) + kOutlinePatience) {
    outage.outline_asked = now;
    needs_.outlines.ask_follower(known, from, raft::LogIndex(report.applied));
  }
}

// --- lost shards ---------------------------------------------------------------------------------

bool OutageExchange::is_agreed(ShardId shard, std::uint64_t query_min) const {
  const auto found = outages_.find(shard);
  const auto agrees = [&](const auto& one) {
    return one.second >= query_min && last_query_ - one.second < kOutageQueriesMax;
  };
  return found != outages_.end() && needs_.held.state(shard).is_down(needs_.shards.now()) &&
         std::cmp_greater_equal(std::ranges::count_if(found->second.down_at, agrees) + 1,
                                kVouchesMin);
}

bool OutageExchange::exclude(ShardId shard) {
  if (is_lost(shard)) {
    needs_.held.change(shard, &records::LeaseState::is_excluded, true);
    needs_.sessions.parked().waive(shard, true);
  }
  return is_excluded(shard);
}

// The shard may go on behind a partition. So its connections are cut off first, and two other nodes
// have to know that.
void OutageExchange::skip_clean_sessions(const KnownShard& known, Outage& outage, Instant now) {
  // New entries mostly mean that the shard returns, and a further cutoff would close its new
  // clients.
  const bool may_return =
      outage.cut_at != known.applied() && needs_.held.state(known.id()).skips_clean_until > now;
  if (!has_routes(known.id()) || may_return) {
    return;
  }
  if (std::exchange(outage.cut_at, known.applied()) != known.applied()) {
    outage.cut_before = last_query_ + 1;
    // This covers whoever has subscribed up to that entry, and nobody who connects after it.
    const records::Epoch epoch =
        std::max(records::after(known.last_epoch()),
                 records::Epoch(known.applied().value() * shard::kEpochsAnEntry));
    std::vector<NodeId> nodes = needs_.sessions.partners();
    nodes.push_back(needs_.shards.identity().node);
    for (const NodeId node : nodes) {
      needs_.sessions.cutoffs().raise({node, known.id(), epoch});
    }
  } else if (is_agreed(known.id(), outage.cut_before)) {
    hold_subacks(known.id(), outage.cut_at, now + kLoanMax);
    needs_.held.change(known.id(), &records::LeaseState::skips_clean_until, now + kLoanMax);
  }
}

void OutageExchange::park_messages(ShardId to) {
  for (LocalShard& local : needs_.shards) {
    const shard::Outboxes& outboxes = local.replica->shard().outboxes();
    if (local.ready_leadership() != nullptr && local.id != to &&
        outboxes.parked_bytes() < kParkedBytesMax && !planted(Mutant::kParksNothing) &&
        (outboxes.is_awaited(to, outboxes.last(to)) ||
         local.replica->shard().wills().await_receipts_of(to))) {
      local.leadership->propose(records::OutboxDone{
          to, outboxes.last(to), /*parks=*/true, needs_.sessions.parked().next_rank(local.id, to)});
    }
  }
}

}  // namespace godwit::shard_server
