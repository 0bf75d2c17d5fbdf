#include "broker/shard_server/server/routes/group_hints.h"

#include <algorithm>

#include "broker/shard_server/client/group_way.h"

namespace godwit::shard_server {
namespace {

// Beyond so many waiting queries, the next are answered without members.
constexpr std::size_t kWaitingQueriesMax = 1'024;
// A hint ends with the member that reaches this size. The next hint goes on from there.
constexpr std::size_t kHintBytesMax = std::size_t{16} << 10U;
// A larger group on a single node is served by its home, because each hint visits all members.
constexpr std::size_t kMembersHereMax = 256;

void name_members(const shard::Members& members, std::string_view after, records::GroupHint& hint) {
  std::size_t bytes = 0;
  members.visit_ready(after, [&](const shard::Members::One& one) {
    hint.filter = one.second.filter;
    hint.members.push_back({one.first, one.second.shard});
    bytes += sizeof(records::GroupHint::Member) + one.first.size();
    return bytes < kHintBytesMax;
  });
}

// A full window whose messages count shows that the member has stalled, or is served by its home.
bool has_straight_room(const shard::DurableSession& member) {
  return member.takes_shares() && !member.is_behind() && !member.row.straight.is_full &&
         member.queue.size() == member.row.straight.queued &&
         (member.used < member.row.receive_maximum || !member.window.front().row.message.of_group);
}

}  // namespace

void GroupHints::hear(records::MemberHere member) {
  auto& all = members_here_[member.group];
  const std::uint64_t key = member.member;
  if (!member.has_left) {
    all.insert_or_assign(key, std::move(member));
  } else if (all.erase(key); all.empty()) {
    members_here_.erase(member.group);
  }
}

void GroupHints::ask(NodeId from, records::GroupQuery query) {
  asked_.push_back({from, std::move(query), shards_.now() + GroupWay::kPatience});
}

std::vector<std::pair<NodeId, records::GroupHint>> GroupHints::take(Instant now) {
  std::vector<std::pair<NodeId, records::GroupHint>> hints;
  for (Asked& asked : std::exchange(asked_, {})) {
    LocalShard* local =
        shards_.find(records::shard_of(asked.query.group, shards_.identity().shard_count));
    if (local == nullptr || !local->leadership || now >= asked.until) {
      continue;
    }
    auto hint =
        local->leadership->knows_all() ? answer(asked, local->replica->shard()) : std::nullopt;
    if (hint || asked_.size() >= kWaitingQueriesMax) {
      hints.emplace_back(asked.from, std::move(hint).value_or(records::GroupHint{
                                         asked.query.group, asked.query.number}));
    } else {
      asked_.push_back(std::move(asked));
    }
  }
  return hints;
}

std::optional<records::GroupHint> GroupHints::answer(Asked& asked, shard::Shard& shard) const {
  const records::GroupQuery& query = asked.query;
  records::GroupHint hint{query.group, query.number};
  const shard::DurableSession* group =
      shard.sessions().find(query.tenant, records::client_id_of(query.group));
  const bool is_alone = !shards_.identity().is_clustered;
  const std::uint16_t window_min = shards_.identity().has(membership::Feature::kStraightToAll)
                                       ? shards_.limits().straight_window_min
                                       : shards_.limits().straight_window_min_at_level_3;
  if (group == nullptr ||
      !(is_alone ? name_members_here(query.tenant, hint)
                 : group->members != nullptr && group->members->narrowest_window() >= window_min)) {
    return records::GroupHint{query.group, query.number};
  }
  hint.waiting = group->queue.size() + group->window.size();
  hint.served = group->row.next_sequence.value() - hint.waiting - group->row.dropped_messages;
  // In a cluster, the queue is empty while a member has room (Groups::serve).
  if (is_alone ? hint.members.empty() || !group->queue.empty() : !group->members->has_room()) {
    hint.members.clear();
    return query.awaits_room ? std::nullopt : std::optional(hint);
  }
  if (asked.queued_before == records::QueueSequence()) {
    asked.queued_before = group->row.next_sequence;
  }
  const bool is_at_home =
      !group->window.empty() && group->window.front().sequence < asked.queued_before;
  if (is_at_home && !query.awaits_room && !has_idle_member(query.tenant, hint)) {
    hint.members.clear();
    return hint;
  }
  if (query.awaits_lanes && !planted(Mutant::kStraightOvertakes) &&
      (is_at_home || !has_arrived(asked, shard.outboxes()))) {
    return std::nullopt;
  }
  if (is_alone && query.awaits_lanes) {
    hint.arrived_before = asked.queued_before;
  }
  if (!is_alone) {
    name_members(*group->members, query.after, hint);
  }
  std::ranges::sort(hint.members, {}, &records::GroupHint::Member::client_id);
  return hint;
}

bool GroupHints::name_members_here(TenantId tenant, records::GroupHint& hint) const {
  const auto all = members_here_.find(hint.group);
  if (all == members_here_.end() || all->second.size() > kMembersHereMax) {
    return false;
  }
  for (const auto& [key, one] : all->second) {
    const shard::DurableSession* session =
        one.filter.empty()
            ? nullptr
            : shards_.at(one.shard).replica->shard().sessions().find(tenant, one.client_id);
    if (session == nullptr || session->row.receive_maximum < shards_.limits().straight_window_min) {
      return false;
    }
    if (session->shared.contains(one.filter) && has_straight_room(*session)) {
      hint.filter = one.filter;
      hint.members.push_back({one.client_id, one.shard});
    }
  }
  return true;
}

bool GroupHints::has_idle_member(TenantId tenant, const records::GroupHint& hint) const {
  return std::ranges::any_of(hint.members, [&](const records::GroupHint::Member& one) {
    const shard::DurableSession& session =
        *shards_.at(one.shard).replica->shard().sessions().find(tenant, one.client_id);
    return 2 * session.used <= session.row.receive_maximum;
  });
}

bool GroupHints::has_arrived(Asked& asked, const shard::Outboxes& outboxes) const {
  if (!asked.given) {
    asked.given.emplace();
    for (std::uint16_t shard = 0; shard < shards_.identity().shard_count; ++shard) {
      asked.given->push_back({ShardId(shard), outboxes.last(ShardId(shard))});
    }
  }
  std::erase_if(*asked.given, [&](const records::OutboxDone& last) {
    return !outboxes.waits(last.destination, last.sequence);
  });
  return asked.given->empty();
}

}  // namespace godwit::shard_server
