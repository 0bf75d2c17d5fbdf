#include "broker/front/fanout/shared/shared_groups.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/front/common/weighing.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {

using routing::ShareStrategy;
using Kind = ShareUpdate::Kind;

namespace {

std::int64_t signed_size(std::size_t bytes) { return static_cast<std::int64_t>(bytes); }

bool is_counted(const PublishLayouts& layouts) {
  return layouts.publish().qos != mqtt::Qos::kAtMostOnce;
}

}  // namespace

// --- groups --------------------------------------------------------------------------------------

SharedGroups::~SharedGroups() {
  for (const auto& group : groups_) {
    if (group != nullptr) {
      needs_.probe.queue_changed(-signed_size(group->queue.size() + group->aside.size()),
                                 -signed_size(group->queue_bytes));
    }
  }
  needs_.probe.shared_groups_are(0);
}

SharedGroups::Group* SharedGroups::find(std::uint64_t id) {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : groups_[found->second].get();
}

SharedGroups::Group& SharedGroups::find_or_make(std::uint64_t id, TenantId tenant,
                                                const std::string& filter) {
  if (Group* there = find(id)) {
    return *there;
  }
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(groups_.size()));
    groups_.emplace_back();
  }
  const std::uint32_t number = free_.back();
  free_.pop_back();
  by_id_.emplace(id, number);
  groups_[number] = std::make_unique<Group>();
  Group& group = *groups_[number];
  group.id = id;
  group.tenant = tenant;
  group.text = filter;
  const Weighing weighing(needs_.index, needs_.probe);
  group.filter = needs_.index
                     .insert(tenant, mqtt::TopicFilter::from_checked(group.text),
                             routing::Subscriber(kGroupBit | number), {})
                     .filter;
  needs_.probe.shared_groups_are(by_id_.size());
  return group;
}

void SharedGroups::end_if_empty(Group& group) {
  if (group.members.size() > 0 || group.durable_members > 0) {
    return;
  }
  const std::uint32_t number = by_id_.at(group.id);
  needs_.probe.queue_changed(-signed_size(group.queue.size() + group.aside.size()),
                             -signed_size(group.queue_bytes));
  for (const auto* queue : {&group.queue, &group.aside}) {
    // The group's shard counts the messages that it keeps.
    const auto lost = std::ranges::count(*queue, mqtt::kNoPacketId, &Waiting::kept);
    needs_.probe.message_dropped(DropReason::kSessionEnded, lost);
  }
  const Weighing weighing(needs_.index, needs_.probe);
  needs_.index.erase(group.filter, routing::Subscriber(kGroupBit | number));
  needs_.group_storage.end(group.id);
  by_id_.erase(group.id);
  groups_[number] = nullptr;
  free_.push_back(number);
  needs_.probe.shared_groups_are(by_id_.size());
}

void SharedGroups::tell_full(Group& group) {
  const auto full = static_cast<std::uint32_t>(group.members.full_count());
  if (needs_.settings.shards.is_clustered && std::exchange(group.told_full, full) != full) {
    needs_.nodes.tell({group.tenant, group.text, full});
  }
}

void SharedGroups::update(const ShareUpdate& update, Instant now) {
  if (update.kind == Kind::kJoin) {
    find_or_make(update.group, update.tenant, update.filter).members.join(update.member);
    return;
  }
  Group* group = find(update.group);
  if (group == nullptr) {
    return;
  }
  switch (update.kind) {
    case Kind::kJoin:
      return;
    case Kind::kKeep:
      needs_.group_storage.store(group->id, group->tenant, group->text, false);
      serve(*group);
      return;
    case Kind::kRefuse:
    case Kind::kDropOldest:
      needs_.group_storage.choose(group->id, update.kind == Kind::kRefuse
                                                 ? records::WhenFull::kRefuse
                                                 : records::WhenFull::kDropOldest);
      return;
    case Kind::kLeave:
      group->members.leave(update.member);
      serve(*group);
      tell_full(*group);
      if (!group->put_off.empty()) {
        drain(*group, now);
      }
      end_if_empty(*group);
      return;
    case Kind::kDisconnected:
      group->members.disconnected(update.member);
      serve(*group);
      break;
    case Kind::kPassedOver:
      group->members.pass_over(update.member);
      break;
    case Kind::kFull:
      group->members.set_full(update.member);
      break;
    case Kind::kConnected:
      group->members.connected(update.member, update.window, update.count);
      serve(*group);
      ask_again(*group);
      break;
    case Kind::kRights:
      group->members.rights_changed();
      ask_again(*group);
      break;
    case Kind::kCredit:
    case Kind::kDebit:
      group->members.add_credit(update.member, update.kind == Kind::kDebit ? -1 : update.count);
      break;
  }
  tell_full(*group);
  drain(*group, now);
}

// --- from publishers to members ------------------------------------------------------------------

void SharedGroups::publish(routing::Subscriber number, Origin origin,
                           const records::GroupList& named, PublishLayouts& layouts) {
  Group& group = *groups_[number.value() & ~kGroupBit];
  if (named.contains(records::GroupId(group.id))) {
    return;
  }
  if (origin.has_expired) [[unlikely]] {
    if (!needs_.group_storage.is_named(group.id)) {  // Otherwise the group's shard counts it.
      needs_.probe.message_dropped(DropReason::kExpired);
    }
    return;
  }
  const Offer its{.publisher = origin.publisher,
                  .hand_ons = origin.stays_here ? GroupNodes::kHandOnsMax : 0};
  if (!is_counted(layouts)) {
    static_cast<void>(offer(group, its, layouts));
    return;
  }
  // Waiting messages go first. A stored group delivers only messages that come from its shard.
  const bool waits = !group.queue.empty() || needs_.group_storage.is_named(group.id);
  if (waits || !offer(group, its, layouts)) {
    wait(group, its, layouts);
  }
}

std::optional<routing::SharedMember> SharedGroups::choose(Group& group, Offer& offer,
                                                          const PublishLayouts& layouts) {
  const bool counted = is_counted(layouts);
  if (offer.version != group.members.version()) {
    offer.refusals = 0;  // The members have changed since they were asked.
    offer.is_forbidden = false;
    offer.version = group.members.version();
  }
  if (offer.refusals > 0) {
    return group.members.after(offer.last, counted);
  }
  const ShareStrategy strategy = needs_.settings.share_strategy;
  const std::uint64_t hash =
      strategy_hash(needs_.settings, layouts.publish().topic, offer.publisher).value_or(0);
  return counted ? group.members.assign(strategy, hash) : group.members.choose(strategy, hash);
}

bool SharedGroups::offer(Group& group, Offer offer, PublishLayouts& layouts) {
  const bool counted = is_counted(layouts);
  if (counted && is_moving(group)) {
    return false;
  }
  // In a cluster, a home has only messages that its members get at QoS 0.
  const bool may_overflow = !counted || needs_.settings.shards.is_clustered;
  while (!offer.was_refused_by_all(group.members)) {
    const auto member = choose(group, offer, layouts);
    if (!member) {
      return may_overflow && group.members.connected_count() == 0 &&
             overflow(group, offer, layouts);
    }
    const ShareTarget target{.group = group.id,
                             .member = *member,
                             .refusals = offer.refusals,
                             .version = offer.version,
                             .is_forbidden = offer.is_forbidden,
                             .hand_ons = offer.hand_ons,
                             .publisher = offer.publisher,
                             .kept = offer.kept,
                             .opening = needs_.group_storage.opening(group.id)};
    if (member->thread != needs_.settings.self) {
      mail(group, target, layouts);
      return true;
    }
    const std::optional<Outcome> outcome = needs_.members.deliver(target, layouts);
    if (conclude(group, target, outcome, layouts)) {
      return true;
    }
    offer.refusals += outcome ? 1 : 0;
    offer.is_forbidden |= outcome == Outcome::kForbidden;
    offer.last = *member;
  }
  if (may_overflow && overflow(group, offer, layouts)) {
    return true;
  }
  if (counted && offer.is_forbidden) {
    set_aside(group, offer, layouts);
  } else {
    drop(group, offer.kept, DropReason::kRefusedByShare);
  }
  return true;
}

bool SharedGroups::overflow(Group& group, const Offer& offer, PublishLayouts& layouts) {
  const mqtt::Publish& publish = layouts.publish();
  if (needs_.nodes.hand_on({group.id, group.tenant, publish, offer.publisher, offer.hand_ons})) {
    return true;
  }
  const auto member = group.members.last_resort(
      needs_.settings.share_strategy,
      strategy_hash(needs_.settings, publish.topic, offer.publisher).value_or(0));
  if (!member) {
    return false;
  }
  const ShareTarget target{.group = group.id,
                           .member = *member,
                           .is_last_resort = true,
                           .hand_ons = offer.hand_ons,
                           .publisher = offer.publisher};
  if (member->thread != needs_.settings.self) {
    mail(group, target, layouts);
  } else if (!conclude(group, target, needs_.members.deliver(target, layouts), layouts)) {
    drop(group, offer.kept, DropReason::kRefusedByShare);
  }
  return true;
}

bool SharedGroups::Offer::was_refused_by_all(const routing::SharedGroup& members) const {
  return version == members.version() &&
         refusals >= std::max<std::size_t>(1, members.connected_count());
}

bool SharedGroups::conclude(Group& group, const ShareTarget& target, std::optional<Outcome> outcome,
                            PublishLayouts& layouts) {
  if (!outcome) {
    // The member's front reports the reason later, after all messages that the member has finished.
    group.members.pass_over(target.member);
    return false;
  }
  switch (*outcome) {
    case Outcome::kHeld:
      return true;
    case Outcome::kForShard:
      needs_.group_storage.assign(group.id, target.kept, needs_.members.client_id(target.member));
      return true;
    case Outcome::kToClaim:
      claim(group, {target, layouts.message()});
      return true;
    case Outcome::kCrowded:
      group.members.set_full(target.member);
      return false;
    case Outcome::kDone:
    case Outcome::kRefused:
    case Outcome::kForbidden:
      break;
  }
  if (is_counted(layouts)) {
    group.members.add_credit(target.member, 1);
  }
  if (outcome == Outcome::kDone && target.kept != mqtt::kNoPacketId) {
    needs_.group_storage.settle(group.id, target.kept);
  }
  return outcome == Outcome::kDone;
}

void SharedGroups::mail(const Group& group, const ShareTarget& target, PublishLayouts& layouts) {
  needs_.mailroom.publish(target.member.thread, {.tenant = group.tenant,
                                                 .received = layouts.received(),
                                                 .share = target,
                                                 .publish = layouts.publish()});
}

void SharedGroups::drop(Group& group, mqtt::PacketId kept, DropReason why) {
  needs_.probe.message_dropped(why);
  if (kept != mqtt::kNoPacketId) {
    needs_.group_storage.settle(group.id, kept);
  }
}

// Returns true if the group's shard will hand the message out again, or has already done so.
bool SharedGroups::is_stale(const ShareTarget& from) const {
  const std::uint32_t opening = needs_.group_storage.opening(from.group);
  return from.kept != mqtt::kNoPacketId &&
         (opening == 0 || (from.opening != 0 && from.opening != opening));
}

void SharedGroups::hand_on_all(const ShareReturned& returned) {
  RecordWalk walk(returned.records);
  MailedPublish mailed;
  while (walk.next(mailed)) {
    if (!needs_.nodes.has_members(returned.group)) {
      // E-032: the message ends with the group, whose shard counts what it keeps.
      needs_.probe.message_dropped(DropReason::kSessionEnded,
                                   mailed.share->kept == mqtt::kNoPacketId ? 1 : 0);
    } else if (!needs_.nodes.hand_on({returned.group, mailed.tenant, mailed.publish,
                                      mailed.share->publisher, mailed.share->hand_ons})) {
      needs_.probe.message_dropped(DropReason::kRefusedByShare);
    }
  }
}

void SharedGroups::take_back(const ShareReturned& returned, Instant now) {
  Group* group = find(returned.group);
  if (group == nullptr) {
    hand_on_all(returned);
    return;
  }
  RecordWalk walk(returned.records);
  MailedPublish mailed;
  while (walk.next(mailed)) {
    const mqtt::MessageRef message = mqtt::MessageRef::make(mailed.publish, mailed.received);
    const ShareTarget& from = *mailed.share;
    if (is_stale(from)) {
      continue;
    }
    if (returned.is_claimed) {
      claim(*group, {from, message});
      continue;
    }
    if (from.is_last_resort) {
      drop(*group, from.kept, DropReason::kRefusedByShare);
      continue;
    }
    // E-076: a QoS 0 message has not waited, so even an expiry interval of 0 lets it pass.
    if (mailed.publish.qos != mqtt::Qos::kAtMostOnce && message->expired(now)) {
      drop(*group, from.kept, DropReason::kExpired);
      continue;
    }
    layouts_.begin(message, 1, now);
    const Offer again{.publisher = from.publisher,
                      .kept = from.kept,
                      .refusals = from.refusals,
                      .version = from.version,
                      .is_forbidden = from.is_forbidden,
                      .last = from.member,
                      .hand_ons = from.hand_ons};
    if (!is_counted(layouts_)) {  // A member did not take it, or it is from another node.
      static_cast<void>(offer(*group, again, layouts_));
      continue;
    }
    // A returned message is older than the waiting ones, so it is offered first.
    const bool is_safe =
        from.kept != mqtt::kNoPacketId || !needs_.group_storage.is_named(group->id);
    if (!is_safe || !offer(*group, again, layouts_)) {
      wait(*group, again, layouts_);
    }
  }
  drain(*group, now);
}

// --- waiting messages ----------------------------------------------------------------------------

void SharedGroups::wait(Group& group, const Offer& offer, PublishLayouts& layouts) {
  if (offer.kept != mqtt::kNoPacketId) {
    // The window of the group's session bounds the number of these messages.
    push(group, {layouts.message(), offer.publisher, offer.kept});
    return;
  }
  if (layouts.publish().message_expiry_interval == 0U) {
    needs_.probe.message_dropped(DropReason::kExpired);  // E-076
    return;
  }
  if (needs_.group_storage.is_named(group.id)) {
    needs_.group_storage.put(group.id, group.tenant, layouts.publish(), offer.publisher);
    return;
  }
  if (make_room(group, *layouts.message())) {
    push(group, {layouts.message(), offer.publisher});
  }
}

bool SharedGroups::make_room(Group& group, const mqtt::Message& message) {
  const std::size_t size = message.size_bytes();
  const session::SessionLimits& limits = needs_.settings.limits;
  if (size > limits.queue_bytes_max || limits.queue_messages_max == 0) {
    needs_.probe.message_dropped(DropReason::kQueueFull);
    return false;
  }
  while (group.queue.size() + group.aside.size() >= limits.queue_messages_max ||
         group.queue_bytes + size > limits.queue_bytes_max) {
    pop(group, group.aside.empty() ? &Group::queue : &Group::aside);
    needs_.probe.message_dropped(DropReason::kQueueFull);
  }
  return true;
}

void SharedGroups::set_aside(Group& group, const Offer& offer, PublishLayouts& layouts) {
  group.has_aside = true;
  if (offer.kept != mqtt::kNoPacketId) {
    needs_.group_storage.set_aside(group.id, offer.kept);
  } else if (layouts.publish().message_expiry_interval == 0U) {
    needs_.probe.message_dropped(DropReason::kExpired);  // E-076
  } else if (make_room(group, *layouts.message())) {
    push(group, {layouts.message(), offer.publisher}, &Group::aside);
  }
}

void SharedGroups::ask_again(Group& group) {
  if (!std::exchange(group.has_aside, false)) {
    return;
  }
  needs_.group_storage.ask_again(group.id);
  group.queue.insert(group.queue.begin(), group.aside.begin(), group.aside.end());
  group.aside.clear();
}

void SharedGroups::push(Group& group, const Waiting& waiting, Queue queue) {
  const std::size_t size = waiting.message->size_bytes();
  (group.*queue).push_back(waiting);
  group.queue_bytes += size;
  needs_.probe.queue_changed(1, signed_size(size));
}

void SharedGroups::put_back(Group& group, const Waiting& first) {
  const std::size_t size = first.message->size_bytes();
  group.queue.push_front(first);
  group.queue_bytes += size;
  needs_.probe.queue_changed(1, signed_size(size));
}

SharedGroups::Waiting SharedGroups::pop(Group& group, Queue queue) {
  Waiting first = std::move((group.*queue).front());
  const std::size_t size = first.message->size_bytes();
  (group.*queue).pop_front();
  group.queue_bytes -= size;
  needs_.probe.queue_changed(-1, -signed_size(size));
  return first;
}

void SharedGroups::drain(Group& group, Instant now) {
  if (!group.put_off.empty()) {
    resume_claims(group, now);
  }
  while (!group.queue.empty()) {
    const Waiting first = pop(group);  // Pops first, because `offer` may set the message aside.
    if (first.message->expired(now)) {
      drop(group, first.kept, DropReason::kExpired);
      continue;
    }
    layouts_.begin(first.message, 1, now);
    if (!offer(group, {.publisher = first.publisher, .kept = first.kept}, layouts_)) {
      put_back(group, first);
      return;
    }
  }
}

}  // namespace godwit::front
