#include "broker/front/delivery/share_ledger.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace godwit::front {

void ShareLedger::took(SessionSlot& slot, std::uint16_t share) {
  ++slot.session.shares.at(share).held;
}

void ShareLedger::settle(SessionSlot& slot, std::uint16_t share, mqtt::PacketId kept) {
  session::Share* const found = slot.session.shares.find(share);
  if (found == nullptr) {
    return;
  }
  session::Share& membership = *found;
  if (kept != mqtt::kNoPacketId) {
    mailroom_->control(home(membership.group),
                       ShareSettled{.group = membership.group, .packet_id = kept, .client_id = {}});
  }
  CHECK(membership.held > 0);
  --membership.held;
  if (membership.left) {
    if (membership.held == 0) {
      slot.session.shares.erase(share);
    }
    return;
  }
  ++membership.released;
  // Credit goes back in batches: a quarter of the window keeps the group busy.
  const unsigned quarter = std::max(1U, slot.session.window.limit() / 4U);
  if (membership.held == 0 || membership.released >= quarter) {
    tell(ShareUpdate::Kind::kCredit, slot, share);
  }
}

void ShareLedger::returned(SessionSlot& slot, const session::OutgoingMessage& outgoing,
                           bool refused) {
  session::Share& membership = slot.session.shares.at(outgoing.share);
  CHECK(membership.held > 0);
  --membership.held;
  const mqtt::Message& message = *outgoing.message;
  ShareReturned mail{.group = membership.group};
  append_record({.tenant = slot.session.key.tenant,
                 .received = message.received(),
                 .share = ShareTarget{.group = membership.group,
                                      .member = member(slot, outgoing.share),
                                      .publisher = outgoing.publisher,
                                      .kept = outgoing.kept},
                 .publish = mqtt::to_publish(message, message.received())},
                mail.records);
  mailroom_->control(home(membership.group), std::move(mail));
  if (membership.left && membership.held == 0) {
    slot.session.shares.erase(outgoing.share);
    return;
  }
  if (refused && !membership.left) {
    ++membership.released;
    tell(ShareUpdate::Kind::kCredit, slot, outgoing.share);
  }
}

void ShareLedger::crowd(SessionSlot& slot, bool is_crowded) {
  if (slot.session.shares.is_crowded() != is_crowded) {
    slot.session.shares.set_crowded(is_crowded);
    tell_all_groups(slot);
  }
}

void ShareLedger::tell_all_groups(SessionSlot& slot) {
  slot.session.shares.for_each([&](std::uint16_t share, const session::Share& membership) {
    if (!membership.left) {
      tell_availability(slot, share);
    }
  });
}

void ShareLedger::tell_availability(SessionSlot& slot, std::uint16_t share) {
  session::Shares& shares = slot.session.shares;
  if (shares.at(share).is_barred) {
    tell(ShareUpdate::Kind::kPassedOver, slot, share);
    return;
  }
  const bool is_full = shares.is_crowded() || shares.is_stalled(share);
  tell(is_full ? ShareUpdate::Kind::kFull : ShareUpdate::Kind::kConnected, slot, share);
}

void ShareLedger::tell(ShareUpdate::Kind kind, SessionSlot& slot, std::uint16_t share) {
  session::Share& membership = slot.session.shares.at(share);
  const bool credit = kind == ShareUpdate::Kind::kCredit;
  // No window is larger than UINT16_MAX.
  const auto held =
      static_cast<std::uint16_t>(std::min<std::uint32_t>(membership.held, UINT16_MAX));
  mailroom_->control(home(membership.group),
                     ShareUpdate{.kind = kind,
                                 .group = membership.group,
                                 .member = member(slot, share),
                                 .window = slot.session.window.limit(),
                                 .count = credit ? membership.released : held});
  if (kind != ShareUpdate::Kind::kRights && kind != ShareUpdate::Kind::kDebit) {
    membership.released = 0;
  }
}

}  // namespace godwit::front
