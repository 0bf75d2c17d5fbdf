// Tells the home of a shared group about the messages that it gave to this front's sessions: each
// is either finished or returned (P-11).
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>

#include "broker/front/common/settings.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class ShareLedger {
 public:
  ShareLedger(const FrontSettings& settings, Mailroom& mailroom)
      : settings_(&settings), mailroom_(&mailroom) {}

  // Records that the session has taken a QoS 1 or 2 message of the shared subscription `share`.
  static void took(SessionSlot& slot, std::uint16_t share);
  // Records that a taken message is acknowledged or finally dropped. `share` 0 means no shared
  // subscription. ShareTarget explains `kept`.
  void finished(SessionSlot& slot, std::uint16_t share, mqtt::PacketId kept) {
    if (share != 0) {
      settle(slot, share, kept);
    }
  }
  // Returns a taken message undelivered, so that another member may get it. `refused` is true if
  // this member cannot accept the message, and false if, for example, the member leaves.
  void returned(SessionSlot& slot, const session::OutgoingMessage& outgoing, bool refused);

  // Records that the session's queue is full, or empty again. Its groups skip the session from the
  // time when the queue is full until it is empty.
  void crowd(SessionSlot& slot, bool is_crowded);
  // Tells the group's home whether this connected client accepts messages of the group.
  void tell_availability(SessionSlot& slot, std::uint16_t share);
  // Calls `tell_availability` for every group of the session.
  void tell_all_groups(SessionSlot& slot);
  void tell(ShareUpdate::Kind kind, SessionSlot& slot, std::uint16_t share);
  [[nodiscard]] ThreadIndex home(std::uint64_t group) const {
    return ThreadIndex(static_cast<std::uint16_t>(group % settings_->thread_count));
  }
  [[nodiscard]] routing::SharedMember member(const SessionSlot& slot, std::uint16_t share) const {
    return {.thread = settings_->self,
            .subscriber = slot.subscriber,
            .generation = slot.generation,
            .share = share};
  }

 private:
  void settle(SessionSlot& slot, std::uint16_t share, mqtt::PacketId kept);

  const FrontSettings* settings_;
  Mailroom* mailroom_;
};

}  // namespace godwit::front
