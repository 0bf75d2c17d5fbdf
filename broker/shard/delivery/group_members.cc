// This file implements shared groups in a cluster (P-11). The shard of a group knows the members,
// wherever their sessions are, and gives each message to a member that has room:
//
//   member's shard ── MemberReport ──────► group's shard: members, queue
//                  ◄── targeted message ───┘
//
// Both directions use lanes between shards, so reports and messages arrive once and in order under
// any leader. Only a report of finished messages from a member in the same shard may come one entry
// later.
#include <algorithm>
#include <utility>

#include "broker/records/member_report.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard/delivery/groups.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::MemberReport;
using records::MessageRecord;

namespace {

// A message may come before the first member's report, or after the last member has left. These
// limits apply to a group without members.
constexpr auto kUnclaimedMax = std::chrono::minutes(1);
constexpr std::uint32_t kUnclaimedMessagesMax = 10'000;
constexpr std::uint64_t kUnclaimedBytesMax = std::uint64_t{16} << 20U;

std::optional<records::SubscriptionRecord> membership_of(const DurableSession* session,
                                                         std::string_view filter) {
  if (session == nullptr || session->row.ended) {
    return std::nullopt;
  }
  const auto found = session->shared.find(filter);
  return found == session->shared.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

// --- in the shard of a member --------------------------------------------------------------------

MemberReport::Kind standing_of(const DurableSession& session) {
  return session.takes_shares() ? MemberReport::Kind::kConnected : MemberReport::Kind::kAway;
}

void Groups::change_member(const DurableSession& session, std::string_view filter,
                           const std::optional<records::SubscriptionRecord>& before,
                           const std::optional<records::SubscriptionRecord>& after) {
  if (after && after->qos != mqtt::Qos::kAtMostOnce) {
    // The client may have closed its connection since it subscribed.
    tell_group(session, {std::string(filter)}, *after, {.kind = standing_of(session)});
  } else if (before) {
    tell_group(session, {std::string(filter)}, *before, {.kind = MemberReport::Kind::kLeft});
  }
}

void Groups::tell_groups(const DurableSession& session, MemberReport::Kind kind) {
  for (const auto& [filter, options] : session.shared) {
    tell_group(session, {filter}, options, {.kind = kind});
  }
}

// The loop repeats: a group in this shard may at once fill the queue of another member.
void Groups::tell_crowding() {
  std::vector<records::SessionNumber> changed = needs_.delivery.take_crowding();
  for (; !changed.empty(); changed = needs_.delivery.take_crowding()) {
    for (const records::SessionNumber number : changed) {
      const DurableSession* session = needs_.sessions.find(number);
      if (session != nullptr && !session->row.ended) {
        tell_groups(*session, standing_of(*session));
        tell_room(*session, needs_.setup, *needs_.entry.effects);
      }
    }
  }
  for (const auto& [whose, count] : needs_.delivery.straight().take_counted()) {
    const DurableSession* session = needs_.sessions.find(whose.first);
    if (const auto options = membership_of(session, whose.second.filter)) {
      tell_group(*session, whose.second, *options,
                 {.kind = MemberReport::Kind::kHolds, .finished = count});
    }
  }
}

void tell_room(const DurableSession& session, const ShardSetup& setup, Effects& effects) {
  using Room = records::ShareFreed::Room;
  if (!setup.is_clustered && session.connected() && !session.shared.empty()) {
    effects.events.emplace_back(
        ShareFreed{session.owner(), {}, session.row.is_crowded ? Room::kNone : Room::kAgain});
  }
}

void Groups::tell_group(const DurableSession& session, const Share& share,
                        const records::SubscriptionRecord& options, MemberReport news, bool later) {
  if (!options.group || options.qos == mqtt::Qos::kAtMostOnce) {
    return;
  }
  if (options.is_barred && news.kind == MemberReport::Kind::kConnected) {
    news.kind = MemberReport::Kind::kAway;  // The session stays a member.
  }
  news.shard = needs_.setup.shard;
  news.window = std::min(session.row.receive_maximum, records::kMemberWindowMax);
  news.strategy = options.group->strategy;
  news.queue_messages_max = session.row.queue_messages_max;
  news.queue_bytes_max = session.row.queue_bytes_max;
  news.when_full = options.when_full;
  const std::uint8_t parts = options.group->parts;
  const std::uint8_t joined = planted(Mutant::kJoinsFirstPartOnly) ? std::uint8_t{1} : parts;
  for (std::uint8_t index = 0; index < joined; ++index) {
    const records::GroupId id = records::part_of(options.group->id, index);
    if (parts > 1 && share.part != records::kMatchingGroups && share.part != id) {
      continue;
    }
    news.part = {index, parts};
    send(session.row.tenant,
         {session.row.client_id, share.filter, id,
          options.group->shard_of(index, needs_.setup.shard_count)},
         news, later);
  }
}

void Groups::send(TenantId tenant, const records::Target& target, const MemberReport& news,
                  bool later) {
  const Bytes payload = records::encode(news);
  needs_.itineraries.pass_on({.tenant = tenant,
                              .topic = mqtt::TopicName::from_checked("news"),
                              .payload = payload,
                              .target = target,
                              .is_news = true},
                             target.group_shard, later);
}

void Groups::tell_finished(bool later) {
  for (const auto& [whose, count] : needs_.delivery.take_finished()) {
    const DurableSession* session = needs_.sessions.find(whose.first);
    const auto options = membership_of(session, whose.second.filter);
    if (options && !planted(Mutant::kFinishedNotTold)) {
      tell_group(*session, whose.second, *options,
                 {.kind = MemberReport::Kind::kFinished, .finished = count}, later);
    }
  }
}

// --- in the shard of a group ---------------------------------------------------------------------

void Groups::hear(const MessageRecord& message) {
  const auto news = records::decode_member_report(message.payload);
  if (!news) {
    return;
  }
  if (news->kind == MemberReport::Kind::kBare) {
    answer_part(message.tenant, message.target->group, *news);
  } else if (news->kind > MemberReport::Kind::kBare) {
    hear_first_part(message.tenant, message.target->group, *news);
  } else if (needs_.setup.is_clustered) {  // A single node may find reports from its time in one.
    hear_of_member(message, *news);
  }
}

void Groups::hear_of_member(const MessageRecord& message, MemberReport news) {
  DurableSession& group = group_session(message.tenant, message.target->group);
  Members& members = members_of(group);
  const bool was_empty = members.empty();
  if (!needs_.entry.is_level_4) {
    // The last report sets the limits, and no row has those of its member.
    group.row.queue_messages_max = std::exchange(news.queue_messages_max, 0);
    group.row.queue_bytes_max = std::exchange(news.queue_bytes_max, 0);
  }
  members.hear(news, *message.target);
  if (members.empty()) {
    if (!group.is_bare_part()) {
      needs_.end_session(group);  // E-032: the queued messages are dropped with the group.
    } else if (!was_empty) {
      ask_first_part(group);
    }
    return;
  }
  group.row.part.index = news.part.index;
  if (was_empty) {
    needs_.sessions.find_group_by(group, message.target->filter);
  }
  if (!group.awaits_first_part()) {
    needs_.expiries.stop(group);
  } else if (group.queue.empty()) {
    stop_asking(group);
  }
  if (needs_.entry.is_level_4) {
    std::uint8_t& least = group.row.least_parts;
    least = least == 0 ? members.fewest_parts() : std::min(least, members.fewest_parts());
    // More parts lower the limits of each, which would push messages out of a backlog.
    if (members.fewest_parts() < group.row.part.count || group.queue.empty()) {
      group.row.part.count = members.fewest_parts();
    }
    members.set_largest_limits(group.row);
  }
  choose_when_full(group, message.target->filter,
                   members.refuses() ? records::WhenFull::kRefuse : records::WhenFull::kDropOldest,
                   needs_.sessions, *needs_.entry.effects);
  review_fullness(group, needs_.sessions, *needs_.entry.effects);
  needs_.sessions.touch(group);
  serve(group);
}

void Groups::expect(const MessageRecord& message) {
  message.groups.for_each(
      [&](records::GroupId id) { static_cast<void>(group_session(message.tenant, id)); });
}

DurableSession& Groups::group_session(TenantId tenant, records::GroupId id) {
  const std::string name = records::client_id_of(id);
  if (DurableSession* there = needs_.sessions.find(tenant, name)) {
    return *there;
  }
  DurableSession& group = needs_.sessions.create(tenant, name);
  group.row.queue_messages_max = kUnclaimedMessagesMax;
  group.row.queue_bytes_max = kUnclaimedBytesMax;
  needs_.expiries.start(group, needs_.counters.time + kUnclaimedMax);
  return group;
}

void Groups::serve(DurableSession& group) {
  if (group.awaits_first_part()) {
    return;
  }
  if (group.is_bare_part() && !group.queue.empty()) {
    ask_first_part(group);
  }
  while (group.members != nullptr && group.members->has_room()) {
    const auto oldest = needs_.delivery.take_oldest(group);
    if (!oldest) {
      return;
    }
    const auto body = needs_.bodies.read(oldest->message.body);
    if (auto message = body ? take_waited(*body) : std::nullopt) {
      const Members::One member = *group.members->next(message->topic.text(), message->publisher);
      group.members->give(member, oldest->sequence);
      message->target = records::Target{.client_id = member.first,
                                        .filter = member.second.filter,
                                        .group = *records::group_of(group.row.client_id),
                                        .group_shard = needs_.setup.shard};
      needs_.itineraries.pass_on(*message, member.second.shard);
    }
    needs_.bodies.release(oldest->message.body);
  }
}

}  // namespace godwit::shard
