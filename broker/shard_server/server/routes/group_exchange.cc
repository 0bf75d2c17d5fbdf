#include "broker/shard_server/server/routes/group_exchange.h"

#include <algorithm>
#include <utility>

namespace godwit::shard_server {
namespace {

// The messages of further groups pass the shards of these groups.
constexpr std::size_t kGroupWaysMax = 1'024;
constexpr Duration kGroupWayIdleMax = std::chrono::minutes(1);
// Held messages and waiting queries cause a turn at this interval, in case no answer causes one.
constexpr Duration kGroupLookInterval = std::chrono::milliseconds(20);

Metric& add_group_way(MetricSheet& sheet, std::string_view way) {
  return sheet.add({MetricKind::kCounter, "godwit_shared_messages_total",
                    "QoS 1 messages for shared groups whose way this node has chosen.", "way",
                    way});
}

}  // namespace

GroupExchange::GroupExchange(const Needs& needs, MetricSheet& sheet)
    : needs_(needs),
      hints_(needs.shards),
      straight_(add_group_way(sheet, "straight")),
      queued_(add_group_way(sheet, "queued")),
      held_bytes_(sheet.add({MetricKind::kGauge, "godwit_shared_held_bytes",
                             "Messages for shared groups that wait here for their way."})) {}

template <class Change>
void GroupExchange::update(records::GroupId group, Change change) {
  const auto found = ways_.find(group);
  if (found == ways_.end()) {
    return;
  }
  GroupWay& way = found->second;
  const auto before = static_cast<std::int64_t>(way.held_bytes());
  change(way);
  held_bytes_.add(static_cast<std::int64_t>(way.held_bytes()) - before);
  if (way.is_active()) {
    active_.insert(group);
  }
}

// --- publishes -----------------------------------------------------------------------------------

void GroupExchange::take(Publish publish, Instant now) {
  now_ = now;
  const records::GroupId group = publish.group;
  if (group == records::GroupId()) {
    take_other(std::move(publish));
    return;
  }
  const ServerIdentity& self = needs_.shards.identity();
  if ((ways_.size() >= kGroupWaysMax && !ways_.contains(group)) ||
      !(self.is_clustered || self.has(membership::Feature::kStraightToAll))) {
    send(std::move(publish), nullptr, {});
    return;
  }
  const ServerLimits& limits = needs_.shards.limits();
  ways_.try_emplace(group, static_cast<Port&>(*this), publish, limits.straight_warm_up);
  update(group, [&](GroupWay& way) {
    way.take(std::move(publish),
             self.is_clustered ? records::QueueSequence() : end_of_queue(group, way), now);
    // The half leaves room in the lane that gets them all.
    if (way.held_bytes() > 0 &&
        static_cast<std::size_t>(held_bytes_.read()) > limits.waiting_bytes_max / 2) {
      way.fall_back(now);
    }
  });
}

records::QueueSequence GroupExchange::end_of_queue(records::GroupId group,
                                                   const GroupWay& way) const {
  const shard::DurableSession* session = needs_.shards.at(way.shard())
                                             .replica->shard()
                                             .sessions()
                                             .find(way.tenant(), records::client_id_of(group));
  return session == nullptr ? records::QueueSequence() : session->row.next_sequence;
}

void GroupExchange::make_way(records::GroupList groups, Instant now) {
  now_ = now;
  groups.for_each(
      [&](records::GroupId group) { update(group, [&](GroupWay& way) { way.make_way(now); }); });
}

void GroupExchange::take_other(Publish publish) {
  if (ways_.empty() || is_clustered()) {
    append(std::move(publish));
    return;
  }
  const auto record = publish.record;  // `groups` points into it.
  BigEndianReader reader(as_bytes(record));
  const records::GroupList groups = records::take_record(reader).value().groups;
  make_way(groups, now_);
  append(std::move(publish));
  groups.for_each([&](records::GroupId group) {
    update(group, [&](GroupWay& way) {
      way.follow(needs_.shards.known().at(way.shard()).client().lane().end());
    });
  });
}

records::LaneSequence GroupExchange::send(Publish publish, const records::GroupHint::Member* member,
                                          std::string_view filter) {
  // The copy below is short then.
  needs_.storage.payloads().intake().shorten(publish.record,
                                             member != nullptr ? member->shard : publish.shard);
  BigEndianReader reader(as_bytes(publish.record));
  records::MessageRecord message = records::take_record(reader).value();
  Bytes named;
  if (member != nullptr) {
    message.target = records::Target{member->client_id, filter, publish.group, publish.shard};
    publish.shard = member->shard;
    straight_.increment();
  } else {
    records::add_group(named, publish.group);
    message.groups = records::GroupList(named);
    message.is_for_groups_only = true;
    queued_.increment();
  }
  publish.record = records::shared_record(message);
  const Lane& lane = needs_.shards.known().at(publish.shard).client().lane();
  append(std::move(publish));
  return lane.end();
}

void GroupExchange::append(Publish publish) {
  if (!publish.is_acknowledged && needs_.leases.lane_guard().is_outlived(publish)) {
    needs_.router.to_fronts().tell(publish.from, Refused{publish.token, Refusal::kUnavailable});
    return;
  }
  needs_.storage.payloads().intake().shorten(publish.record, publish.shard);
  ShardClient& client = needs_.shards.known().at(publish.shard).client();
  needs_.leases.lane_guard().guard(client.lane(), publish);
  client.append_to_lane(std::move(publish), now_, needs_.router.to_fronts());
}

void GroupExchange::give_up(const records::GivenUp& lost) {
  const auto is_theirs = [&](ThreadIndex front, const records::MessageRecord& message) {
    const ShardId session(static_cast<std::uint16_t>(message.publisher % needs_.shards.size()));
    return front == lost.front && std::ranges::count(lost.sessions, session) > 0;
  };
  for (const records::GroupId group : active_) {
    update(group, [&](GroupWay& way) { way.give_up(is_theirs, needs_.router.to_fronts()); });
  }
}

bool GroupExchange::has_taken(ShardId shard, records::LaneSequence end) const {
  return !std::as_const(needs_.shards).known().at(shard).client().lane().has_any_before(end);
}

std::optional<NodeId> GroupExchange::reached_leader(ShardId shard) const {
  const ShardClient& client = std::as_const(needs_.shards).known().at(shard).client();
  const auto leader = client.refuses_publishes() ? std::nullopt : client.leader();
  const bool is_reached =
      leader && (*leader == needs_.shards.identity().node || needs_.sessions.is_open(*leader));
  return is_reached ? leader : std::nullopt;
}

// --- hints ---------------------------------------------------------------------------------------

std::uint64_t GroupExchange::ask(NodeId leader, records::GroupQuery query) {
  query.number = ++queries_;
  if (leader == needs_.shards.identity().node) {
    hints_.ask(leader, std::move(query));
    has_new_query_ = true;
  } else {
    needs_.sessions.to(leader).group_queries.push_back(std::move(query));
  }
  return queries_;
}

void GroupExchange::hear(records::MemberHere member) {
  update(member.group, [](GroupWay& way) { way.outdate_hint(); });
  hints_.hear(std::move(member));
}

void GroupExchange::hear(NodeId from, records::PeerBatch& peer_batch) {
  for (records::GroupQuery& query : peer_batch.group_queries) {
    hints_.ask(from, std::move(query));
  }
  for (records::GroupHint& hint : peer_batch.group_hints) {
    now_ = needs_.shards.now();
    hear(std::move(hint));
  }
}

void GroupExchange::hear(records::GroupHint hint) {
  update(hint.group, [&](GroupWay& way) { way.hear(std::move(hint), now_); });
}

void GroupExchange::advance(Instant now) {
  now_ = now;
  for (const records::GroupId group : active_) {
    update(group, [&](GroupWay& way) { way.advance(now); });
  }
  has_new_query_ = false;
  for (auto& [node, hint] : hints_.take(now)) {
    if (node == needs_.shards.identity().node) {
      const records::GroupId group = hint.group;
      hear(std::move(hint));
      update(group, [&](GroupWay& way) { way.advance(now); });  // No other turn may follow soon.
    } else if (needs_.sessions.is_open(node)) {
      needs_.sessions.to(node).group_hints.push_back(std::move(hint));
    }
  }
  std::erase_if(active_, [&](records::GroupId group) { return !ways_.at(group).is_active(); });
  if (now >= next_sweep_) {
    next_sweep_ = now + kGroupWayIdleMax;
    std::erase_if(ways_, [&](const auto& one) {
      return !one.second.is_active() && now >= one.second.last_used() + kGroupWayIdleMax;
    });
  }
}

Instant GroupExchange::next_deadline() const {
  if (has_new_query_) {
    return now_;
  }
  return is_idle() && hints_.empty() ? kNever : now_ + kGroupLookInterval;
}

}  // namespace godwit::shard_server
