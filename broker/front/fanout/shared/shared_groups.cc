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
  const Weighing weighing(needs_.index, needs_.probe);
  needs_.index.erase(group.filter, routing::Subscriber(kGroupBit | number));
  needs_.group_storage.end(group.id);
  by_id_.erase(group.id);
  groups_[number] = nullptr;
  free_.push_back(number);
  needs_.probe.shared_groups_are(by_id_.size());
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
    case Kind::kLeave:
      group->members.leave(update.member);
      serve(*group);
      end_if_empty(*group);
      return;
    case Kind::kDisconnected:
      group->members.disconnected(update.member);
      serve(*group);
      return;
    case Kind::kPassedOver:
      group->members.pass_over(update.member);
      return;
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
      group->members.add_credit(update.member, update.count);
      break;
  }
  drain(*group, now);
}

// --- from publishers to members ------------------------------------------------------------------

void SharedGroups::publish(routing::Subscriber number, std::uint32_t publisher,
                           const records::GroupList& named, PublishLayouts& layouts) {
  Group& group = *groups_[number.value() & ~kGroupBit];
  const Offer its{.publisher = publisher};
  if (!is_counted(layouts)) {
    static_cast<void>(offer(group, its, layouts));
    return;
  }
  if (named.contains(records::GroupId(group.id))) {
    return;  // The group's shard delivers the message to this home.
  }
  // Waiting messages go first. A stored group delivers only messages that come from its shard.
  const bool waits = !group.queue.empty() || needs_.group_storage.is_named(group.id);
  if (waits || !offer(group, its, layouts)) {
    wait(group, its, layouts);
  }
}

std::uint64_t SharedGroups::hash_of(const Offer& offer, mqtt::TopicName topic) const {
  switch (needs_.settings.share_strategy) {
    case ShareStrategy::kHashTopic:
      return siphash(needs_.settings.hash_key, as_bytes(topic.text()));
    case ShareStrategy::kHashClient:
      return offer.publisher;
    case ShareStrategy::kRoundRobin:
      break;
  }
  return 0;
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
  const std::uint64_t hash = hash_of(offer, layouts.publish().topic);
  return counted ? group.members.assign(strategy, hash) : group.members.choose(strategy, hash);
}

bool SharedGroups::offer(Group& group, Offer offer, PublishLayouts& layouts) {
  const bool counted = is_counted(layouts);
  if (counted && is_moving(group)) {
    return false;
  }
  while (!was_refused_by_all(group, offer)) {
    const auto member = choose(group, offer, layouts);
    if (!member) {
      return false;
    }
    const ShareTarget target{.group = group.id,
                             .member = *member,
                             .refusals = offer.refusals,
                             .version = offer.version,
                             .is_forbidden = offer.is_forbidden,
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
  if (counted && offer.is_forbidden) {
    set_aside(group, offer, layouts);
  } else {
    drop(group, offer.kept, DropReason::kRefusedByShare);
  }
  return true;
}

bool SharedGroups::was_refused_by_all(const Group& group, const Offer& offer) {
  return offer.version == group.members.version() &&
         offer.refusals >= std::max<std::size_t>(1, group.members.connected_count());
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
      claim(target, layouts.message());
      return true;
    case Outcome::kDone:
    case Outcome::kRefused:
    case Outcome::kForbidden:
    case Outcome::kCrowded:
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

void SharedGroups::take_back(const ShareReturned& returned, Instant now) {
  Group* group = find(returned.group);
  if (group == nullptr) {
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
      claim(from, message);
      continue;
    }
    if (message->expired(now)) {
      drop(*group, from.kept, DropReason::kExpired);
      continue;
    }
    layouts_.begin(message, 1, now);
    const Offer again{.publisher = from.publisher,
                      .kept = from.kept,
                      .refusals = from.refusals,
                      .version = from.version,
                      .is_forbidden = from.is_forbidden,
                      .last = from.member};
    if (!is_counted(layouts_)) {  // A member refused it, or its node has no member.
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
