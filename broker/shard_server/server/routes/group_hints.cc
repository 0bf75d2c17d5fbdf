#include "broker/shard_server/server/routes/group_hints.h"

#include <algorithm>

#include "broker/shard_server/client/group_way.h"

namespace godwit::shard_server {
namespace {

// Beyond so many waiting queries, the next are answered without members.
constexpr std::size_t kWaitingQueriesMax = 1'024;
// A hint ends with the member that reaches this size. The next hint goes on from there.
constexpr std::size_t kHintBytesMax = std::size_t{16} << 10U;

void name_members(const shard::Members& members, std::string_view after, records::GroupHint& hint) {
  std::size_t bytes = 0;
  members.visit_ready(after, [&](const shard::Members::One& one) {
    hint.filter = one.second.filter;
    hint.members.push_back({one.first, one.second.shard});
    bytes += sizeof(records::GroupHint::Member) + one.first.size();
    return bytes < kHintBytesMax;
  });
  std::ranges::sort(hint.members, {}, &records::GroupHint::Member::client_id);
}

}  // namespace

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
  if (group == nullptr || group->members == nullptr ||
      group->members->narrowest_window() < shards_.limits().straight_window_min) {
    return hint;
  }
  hint.waiting = group->queue.size();
  hint.served = group->row.next_sequence.value() - hint.waiting - group->row.dropped_messages;
  if (!group->members->has_room()) {  // Otherwise the queue is empty (Shard::serve).
    return query.awaits_room ? std::nullopt : std::optional(hint);
  }
  if (query.awaits_lanes && !planted(Mutant::kStraightOvertakes) &&
      !has_arrived(asked, shard.outboxes())) {
    return std::nullopt;
  }
  name_members(*group->members, query.after, hint);
  return hint;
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
