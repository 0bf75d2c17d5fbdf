// Writes a message for a session to its write buffer, or adds it to the session's queue
// (sections 4.3, 4.4 and 4.9). Only this class decides what a subscriber gets now, later, or not at
// all.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "broker/access/rules/policy.h"
#include "broker/front/common/probe.h"
#include "broker/front/common/settings.h"
#include "broker/front/delivery/mounting.h"
#include "broker/front/delivery/publish_layouts.h"
#include "broker/front/delivery/share_ledger.h"
#include "broker/front/delivery/stages.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

// The delivery options for one message, merged from all matching subscriptions of a subscriber.
struct Grant {
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool retain = false;              // RETAIN flag of the subscriber's copy.
  bool all_topics_allowed = false;  // The policy need not be asked.
  // The next three fields are for a message from a shared group, and allow returning it to the
  // group. `share` is the group's number in the session.
  std::uint16_t share = 0;
  std::uint32_t publisher = 0;                 // Hash of the publisher.
  mqtt::PacketId kept = mqtt::kNoPacketId;     // As in ShareTarget.
  std::span<const std::uint32_t> identifiers;  // Subscription Identifiers.
};

// The result of a delivery.
enum class Outcome : std::uint8_t {
  kHeld,  // The message is in flight or queued at QoS 1 or 2.
  kDone,  // The message is sent at QoS 0, or dropped and counted.
  // The next three outcomes mean that a member of a shared group cannot take a packet of this size
  // (kRefused), may not see the topic (kForbidden), or has no room (kCrowded).
  kRefused,
  kForbidden,
  kCrowded,
  // The next two outcomes are for a group's message that a shard stores. The message must go from
  // that shard to the member's shard (kForShard), or be removed from the group's shard before the
  // member may have it (kToClaim).
  kForShard,
  kToClaim,
};

class Delivery {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    ShareLedger& ledger;
    Wire& wire;
    FrontProbe& probe;
    Stages& stages;
  };
  explicit Delivery(const Needs& needs)
      : settings_(&needs.settings),
        policy_(&needs.policy),
        ledger_(&needs.ledger),
        wire_(&needs.wire),
        probe_(&needs.probe),
        stages_(&needs.stages) {}

  // Sends, queues or drops one copy for one subscriber, and counts it.
  Outcome deliver(SessionSlot& slot, const Grant& grant, PublishLayouts& layouts);

  // Returns why a QoS 0 message for this connection would be dropped, or nothing if it has room.
  [[nodiscard]] std::optional<DropReason> lack_of_room(const Connection& connection) const {
    if (connection.write_buffer.size() >= settings_->limits.write_buffer_max) {
      return DropReason::kWriteBufferFull;
    }
    if (!connection.write_buffer.empty() && settings_->is_over_budget(probe_->memory_bytes())) {
      return DropReason::kMemoryBudget;
    }
    return std::nullopt;
  }

  // Returns why a connected member cannot have its group's message (kRefused or kForbidden), or
  // nothing if it can.
  [[nodiscard]] std::optional<Outcome> objection(const SessionSlot& slot, const Grant& grant,
                                                 PublishLayouts& layouts);

  // Sends a message that the session's shard has put in flight, with the packet id, DUP and
  // identifiers of `flags`. Returns kHeld if it is sent. If the client cannot take it or may not
  // see it, counts the drop and returns kDone. Returns kForbidden instead if the client may not see
  // it and another member of the shared group can still get it. The shard has had it since
  // `arrived`.
  [[nodiscard]] Outcome deliver_from_shard(SessionSlot& slot, const mqtt::Publish& publish,
                                           const DeliveryFlags& flags, bool is_of_group,
                                           Instant arrived);

  // Sends pending messages when the window or the write buffer has room again.
  void pump(SessionSlot& slot, Instant now);
  // Returns the queued messages of `share` to their group. 0 means all shares.
  void return_shared(SessionSlot& slot, std::uint16_t share);
  // Drops all queued messages for an operator. Messages in flight stay.
  void clear(SessionSlot& slot);
  // Discards the queue and the window of a session that ends.
  void forget(SessionSlot& slot);

 private:
  Outcome deliver_at_most_once(Connection& connection, const Grant& grant, PublishLayouts& layouts);
  Outcome queue(SessionSlot& slot, const Grant& grant, PublishLayouts& layouts);
  // Drops a message that this subscriber cannot have, or refuses it if it is from a shared group.
  Outcome cannot(const Connection& connection, mqtt::TopicName topic, DropReason why,
                 const Grant& grant);
  // Counts and traces a drop.
  Outcome drop(const Connection& connection, mqtt::TopicName topic, DropReason why);
  // Drops a queued message that cannot be sent, or returns it to its group unless it has expired.
  void let_go(SessionSlot& slot, const session::OutgoingMessage& outgoing, DropReason why);
  [[nodiscard]] bool window_has_room(const session::Session& session) const;
  [[nodiscard]] mqtt::PacketId put_in_flight(session::Session& session,
                                             const session::OutgoingMessage& outgoing);
  // Adds the fields that are specific to this receiver to `flags`, and returns the layouts from
  // which to send. Returns null if the receiver cannot have the message, and `unfit_` then says
  // why.
  [[nodiscard]] inline PublishLayouts* prepare(const Connection& connection,
                                               PublishLayouts& layouts, DeliveryFlags& flags);
  // Adds a new topic alias only if the packet fits.
  static void choose_alias(const Connection& connection, PublishLayouts& layouts,
                           DeliveryFlags& flags);
  // `layouts` is the result of `prepare` for the message `whole`.
  inline void send(Connection& connection, PublishLayouts& layouts, const DeliveryFlags& flags,
                   const PublishLayouts& whole);
  [[gnu::noinline]] void set_alias(OutboundAliases& aliases, mqtt::TopicName topic,
                                   std::uint16_t alias);
  // Tells traces and Stages about a message that was sent.
  [[gnu::cold, gnu::noinline]] void observe(const Connection& connection,
                                            const PublishLayouts& layouts,
                                            const DeliveryFlags& flags);
  // Lets shared groups give the session messages again, if its queue is empty.
  void queue_is_empty(SessionSlot& slot);
  // Sends or drops the first message of the queue.
  void send_first(SessionSlot& slot, Instant now);
  [[nodiscard]] bool may_see(const SessionSlot& slot, mqtt::TopicName topic) const {
    return policy_->authorize(slot.session.subject(), access::Action::kSubscribe, topic);
  }

  const FrontSettings* settings_;
  const access::Policy* policy_;
  ShareLedger* ledger_;
  Wire* wire_;
  FrontProbe* probe_;
  Stages* stages_;
  PublishLayouts single_;  // Layouts of a message that goes to only one receiver.
  Unmounting unmounting_;
  DropReason unfit_ = DropReason::kTooLarge;
};

}  // namespace godwit::front
