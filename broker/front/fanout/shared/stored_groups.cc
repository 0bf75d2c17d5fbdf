// This part of SharedGroups handles groups whose messages a shard stores because a persistent
// session is a member.
#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/fanout/shared/shared_groups.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {

bool SharedGroups::want(std::span<const routing::Subscriber> groups,
                        const records::GroupList& named) const {
  return std::ranges::any_of(groups, [&](routing::Subscriber number) {
    return !named.contains(records::GroupId(groups_[number.value() & ~kGroupBit]->id));
  });
}

void SharedGroups::durable_member(const records::RouteTold& told, bool is_start) {
  const std::uint64_t id = SharedSubscriptions::group_of(
      told.tenant, mqtt::TopicFilter::from_checked(told.filter), needs_.settings);
  if (is_start) {
    needs_.group_storage.name(
        {.group = id, .tenant = told.tenant, .filter = told.filter, .from = needs_.settings.self});
  }
  if (needs_.members.home(id) != needs_.settings.self) {
    return;
  }
  if (told.add) {
    ++find_or_make(id, told.tenant, told.filter).durable_members;
    needs_.group_storage.store(id, told.tenant, told.filter, is_start);
  } else if (Group* group = find(id); group != nullptr && group->durable_members > 0) {
    --group->durable_members;
    end_if_empty(*group);
  }
}

void SharedGroups::end_if_unknown(TenantId tenant, std::uint64_t group) {
  if (needs_.members.home(group) != needs_.settings.self) {
    return;
  }
  if (find(group) != nullptr) {
    needs_.group_storage.found(group);
  } else {
    needs_.group_storage.discard(group, tenant);
  }
}

void SharedGroups::opened(ShardId shard, const records::Opened& opened, Instant now) {
  const auto id = needs_.group_storage.find(opened.owner.connection);
  needs_.group_storage.opened(shard, opened);  // This may close the session again at once.
  Group* group = id ? find(*id) : nullptr;
  if (group == nullptr) {
    return;
  }
  // Messages that waited only in memory go to the shard. The shard resends those it had delivered.
  group->put_off.clear();
  ask_again(*group);
  for (std::size_t left = group->queue.size(); left > 0; --left) {
    const Waiting waiting = pop(*group);
    if (waiting.kept == mqtt::kNoPacketId) {
      needs_.group_storage.put(group->id, group->tenant, mqtt::to_publish(*waiting.message, now),
                               waiting.publisher);
    }
  }
}

void SharedGroups::deliver(const records::Delivered& delivered, Instant now) {
  const auto id = needs_.group_storage.find(delivered.delivery.owner.connection);
  Group* group = id ? find(*id) : nullptr;
  if (group == nullptr) {
    return;
  }
  const records::MessageRecord record = read_record(delivered.record);
  const mqtt::Publish publish = to_publish(record, delivered.age);
  const Offer its{.publisher = static_cast<std::uint32_t>(record.publisher),
                  .kept = delivered.delivery.packet_id};
  layouts_.begin(publish, 1, now);
  if (!group->queue.empty() || !offer(*group, its, layouts_)) {
    wait(*group, its, layouts_);
  }
}

void SharedGroups::settled(const ShareSettled& settled) {
  if (settled.client_id.empty()) {
    needs_.group_storage.settle(settled.group, settled.packet_id);
  } else {
    needs_.group_storage.assign(settled.group, settled.packet_id, settled.client_id);
  }
}

void SharedGroups::claim(Group& group, Claim claim) {
  const routing::SharedMember member = claim.target.member;
  // The offer has used a credit already, also if the member had none.
  const bool has_room = group.members.credit_of(member).value_or(-1) >= 0 &&
                        std::ranges::none_of(group.put_off, [&](const Claim& one) {
                          return one.target.member == member;
                        });
  if (!has_room && !planted(Mutant::kClaimsWithoutCredit)) {
    group.members.add_credit(member, 1);
    group.put_off.push_back(std::move(claim));
    return;
  }
  const mqtt::PacketId kept = claim.target.kept;
  claims_.emplace(++last_claim_, std::move(claim));
  needs_.group_storage.settle_first(group.id, kept, last_claim_);
}

void SharedGroups::resume_claims(Group& group, Instant now) {
  std::vector<Waiting> returned;
  for (Claim& one : std::exchange(group.put_off, {})) {
    const ShareTarget& target = one.target;
    const auto credit = group.members.credit_of(target.member);
    if (is_stale(target)) {
      continue;
    }
    if (one.message->expired(now)) {
      drop(group, target.kept, DropReason::kExpired);
    } else if (!credit) {
      returned.push_back({std::move(one.message), target.publisher, target.kept});
    } else if (*credit <= 0) {
      group.put_off.push_back(std::move(one));
    } else {
      group.members.add_credit(target.member, -1);
      claim(group, std::move(one));
    }
  }
  for (const Waiting& one : std::views::reverse(returned)) {
    put_back(group, one);
  }
}

void SharedGroups::claim_done(std::uint64_t claim, Instant now) {
  auto found = claims_.extract(claim);
  Group* group = found.empty() ? nullptr : find(found.mapped().target.group);
  if (group == nullptr) {
    return;
  }
  ShareTarget target = found.mapped().target;
  target.kept = mqtt::kNoPacketId;
  layouts_.begin(found.mapped().message, 1, now);
  if (target.member.thread != needs_.settings.self) {
    mail(*group, target, layouts_);
    return;
  }
  if (!conclude(*group, target, needs_.members.deliver(target, layouts_), layouts_)) {
    // The member has gone meanwhile. No client has seen the message, so it is queued again.
    wait(*group, {.publisher = target.publisher}, layouts_);
  }
  if (!group->put_off.empty()) {
    drain(*group, now);  // A message that the member did not take has given its credit back.
  }
}

void SharedGroups::claim_refused(std::uint64_t claim, Instant now) {
  const auto found = claims_.extract(claim);
  Group* group = found.empty() ? nullptr : find(found.mapped().target.group);
  if (group != nullptr) {
    group->members.add_credit(found.mapped().target.member, 1);
    needs_.group_storage.refused(found.mapped().target.group, now);
  }
}

}  // namespace godwit::front
