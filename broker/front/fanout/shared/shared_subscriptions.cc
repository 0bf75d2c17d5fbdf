#include "broker/front/fanout/shared/shared_subscriptions.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/front/shards/shard_link.h"
#include "broker/mqtt/text/gateway_names.h"

namespace godwit::front {

using Kind = ShareUpdate::Kind;

std::uint64_t SharedSubscriptions::group_of(TenantId tenant, mqtt::TopicFilter filter,
                                            const FrontSettings& settings) {
  // The id is equal on all nodes and after every restart, because shards store it (P-17).
  return session::hash_of(settings.shards.placement_key, tenant, filter.text());
}

bool SharedSubscriptions::is_keeper(const SessionSlot& slot) {
  return mqtt::is_of_keeper(slot.session.key.client_id.view());
}

std::uint16_t SharedSubscriptions::join(SessionSlot& slot, mqtt::TopicFilter filter, bool keeps) {
  session::Session& session = slot.session;
  const std::uint64_t group = group_of(session.key.tenant, filter, *settings_);
  const std::uint16_t share = session.shares.add(group);
  session.shares.at(share).is_barred = is_keeper(slot);
  mailroom_->control(home(group), ShareUpdate{.kind = Kind::kJoin,
                                              .group = group,
                                              .member = ledger_->member(slot, share),
                                              .tenant = session.key.tenant,
                                              .filter = std::string(filter.text())});
  if (keeps) {  // The group must be stored before this member is offered a message.
    keep(slot, share);
  }
  if (slot.connection != nullptr) {
    ledger_->tell_availability(slot, share);
  }
  return share;
}

void SharedSubscriptions::leave(SessionSlot& slot, std::uint16_t share) {
  // This update goes first, so that no returned message is offered to this member again.
  ledger_->tell(Kind::kDisconnected, slot, share);
  if (slot.session.shares.at(share).held > 0) {  // The check avoids a useless scan of the queue.
    delivery_->return_shared(slot, share);
  }
  ledger_->tell(Kind::kLeave, slot, share);
  session::Share& membership = slot.session.shares.at(share);
  membership.left = true;
  if (membership.held == 0) {
    slot.session.shares.erase(share);
  }
}

void SharedSubscriptions::connected(SessionSlot& slot) {
  if (slot.session.queue.empty()) {
    slot.session.shares.set_crowded(false);
  }
  ledger_->tell_all_groups(slot);
}

void SharedSubscriptions::written(SessionSlot& slot) {
  session::Shares& shares = slot.session.shares;
  if (!shares.has_stalled() || delivery_->lack_of_room(*slot.connection) ||
      slot.connection->write_buffer.size() > settings_->limits.write_buffer_max / 2) {
    return;
  }
  for (const std::uint16_t share : shares.take_stalled()) {
    if (!shares.at(share).left) {
      ledger_->tell_availability(slot, share);
    }
  }
}

void SharedSubscriptions::authorize(SessionSlot& slot, std::uint16_t share, bool all_topics_allowed,
                                    bool is_barred) {
  session::Share& membership = slot.session.shares.at(share);
  const bool saw_all = std::exchange(membership.all_topics_allowed, all_topics_allowed);
  const bool was_barred = std::exchange(membership.is_barred, is_barred);
  if (slot.connection == nullptr) {
    return;  // The group learns of the change when the client connects.
  }
  if (is_barred != was_barred) {
    ledger_->tell_availability(slot, share);
  } else if (!saw_all && !is_barred) {
    ledger_->tell(Kind::kRights, slot, share);
  }
  if (is_barred && membership.held > 0) {
    delivery_->return_shared(slot, share);
  }
}

void SharedSubscriptions::keep(SessionSlot& slot, std::uint16_t share) {
  const std::uint64_t group = slot.session.shares.at(share).group;
  mailroom_->control(home(group), ShareUpdate{.kind = Kind::kKeep, .group = group});
}

void SharedSubscriptions::choose(SessionSlot& slot, std::uint16_t share,
                                 records::WhenFull when_full) {
  if (when_full != records::WhenFull::kUnsaid) {
    const std::uint64_t group = slot.session.shares.at(share).group;
    const Kind kind = when_full == records::WhenFull::kRefuse ? Kind::kRefuse : Kind::kDropOldest;
    mailroom_->control(home(group), ShareUpdate{.kind = kind, .group = group});
  }
}

void SharedSubscriptions::session_ends(SessionSlot& slot) {
  if (slot.session.shares.empty()) {
    return;
  }
  slot.session.shares.for_each([&](std::uint16_t share, const session::Share& membership) {
    if (!membership.left) {
      ledger_->tell(Kind::kDisconnected, slot, share);
    }
  });
  slot.session.shares.set_crowded(false);
  delivery_->return_shared(slot, 0);
  slot.session.window.for_each([&](const session::InFlight& entry) {
    if (entry.can_return()) {
      ledger_->returned(slot, entry.outgoing(), false);
    }
  });
}

std::optional<Outcome> SharedSubscriptions::deliver(const ShareTarget& target,
                                                    PublishLayouts& layouts) {
  const routing::SharedMember& member = target.member;
  SessionSlot* slot = sessions_->find(member.subscriber, member.generation);
  if (slot == nullptr) {
    return std::nullopt;
  }
  const session::Share* const found = slot->session.shares.find(member.share);
  if (found == nullptr || found->left) {
    return std::nullopt;
  }
  const session::Share& membership = *found;
  const mqtt::Publish& publish = layouts.publish();
  const bool is_kept = target.kept != mqtt::kNoPacketId;
  const bool is_for_shard = comes_from_shard(*slot, publish.qos, membership.qos);
  if (is_for_shard && !is_kept) {
    return Outcome::kRefused;  // The member's SUBACK waits until the group is stored.
  }
  const Grant grant{.qos = mqtt::lower(publish.qos, membership.qos),
                    .retain = publish.retain && membership.retain_as_published,
                    .all_topics_allowed = membership.all_topics_allowed,
                    .share = member.share,
                    .publisher = target.publisher,
                    .kept = target.kept,
                    .identifiers = {&membership.identifier, membership.identifier == 0 ? 0U : 1U}};
  if (grant.qos == mqtt::Qos::kAtMostOnce && !target.is_last_resort &&
      delivery_->lack_of_room(*slot->connection)) {
    if (slot->session.shares.stall(member.share)) {
      ledger_->tell_availability(*slot, member.share);
    }
    return Outcome::kCrowded;
  }
  if (!is_kept || (!is_for_shard && grant.qos != mqtt::Qos::kExactlyOnce)) {
    return delivery_->deliver(*slot, grant, layouts);
  }
  if (const auto objection = delivery_->objection(*slot, grant, layouts)) {
    return objection;
  }
  if (is_for_shard) {
    ShareLedger::took(*slot, member.share);
  }
  return is_for_shard ? Outcome::kForShard : Outcome::kToClaim;
}

std::string SharedSubscriptions::client_id(const routing::SharedMember& member) const {
  const SessionSlot* slot = sessions_->find(member.subscriber, member.generation);
  return slot == nullptr ? std::string() : std::string(slot->session.key.client_id.view());
}

void SharedSubscriptions::take(const MailedPublish& mailed) {
  layouts_.begin(mailed.publish, 1, mailed.received);
  const std::optional<Outcome> outcome = deliver(*mailed.share, layouts_);
  if (mailed.publish.qos != mqtt::Qos::kAtMostOnce || outcome != Outcome::kDone) {
    answer(mailed, outcome);
  }
}

void SharedSubscriptions::bring(const GroupNodes::Parcel& parcel, Instant received) {
  const std::uint64_t group = parcel.group;
  MailedPublish message{
      .tenant = parcel.tenant,
      .received = received,
      .share =
          ShareTarget{.group = group, .hand_ons = parcel.hand_ons, .publisher = parcel.publisher},
      .publish = parcel.publish};
  message.publish.qos = mqtt::Qos::kAtMostOnce;
  message.publish.packet_id = mqtt::kNoPacketId;
  message.publish.dup = false;
  ShareReturned mail{.group = group};
  append_record(message, mail.records);
  mailroom_->control(home(group), std::move(mail));
}

void SharedSubscriptions::answer(const MailedPublish& mailed, std::optional<Outcome> outcome) {
  const ShareTarget& target = *mailed.share;
  const ThreadIndex to = home(target.group);
  const bool is_done = outcome == Outcome::kDone;
  const bool is_forbidden = outcome == Outcome::kForbidden;
  const bool is_refused = is_forbidden || outcome == Outcome::kRefused;
  if ((is_done || is_refused) && mailed.publish.qos != mqtt::Qos::kAtMostOnce) {
    // Gives back the credit that the message cost.
    mailroom_->control(
        to, ShareUpdate{
                .kind = Kind::kCredit, .group = target.group, .member = target.member, .count = 1});
  }
  const bool is_kept = target.kept != mqtt::kNoPacketId;
  if (outcome == Outcome::kForShard || (is_done && is_kept)) {
    mailroom_->control(
        to, ShareSettled{.group = target.group,
                         .packet_id = target.kept,
                         .client_id = is_done ? std::string() : client_id(target.member)});
  }
  if (is_done || outcome == Outcome::kForShard || outcome == Outcome::kHeld) {
    return;
  }
  MailedPublish back = mailed;
  back.share->refusals += is_refused ? 1 : 0;
  back.share->is_forbidden |= is_forbidden;
  ShareReturned mail{.group = target.group, .is_claimed = outcome == Outcome::kToClaim};
  append_record(back, mail.records);
  mailroom_->control(to, std::move(mail));
}

}  // namespace godwit::front
