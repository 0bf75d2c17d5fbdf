// The memberships of this front's sessions in shared groups (MQTT 5.0, 4.8.2; P-11).
//
// The home of a group assigns its messages to members, and this class delivers them. At any time a
// message belongs either to the group or to one session:
//
//   the client unsubscribes  unsent messages go back; messages in flight are completed with this
//                            client, or go back when its session ends
//   its session ends         unsent and unacknowledged messages go back, as a first delivery to
//                            another member; a QoS 2 message in flight goes to no other
//                            (MQTT-4.8.2-5)
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "broker/front/delivery/delivery.h"
#include "broker/front/delivery/share_ledger.h"
#include "broker/front/fanout/shared/group_nodes.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class SharedSubscriptions {
 public:
  SharedSubscriptions(const FrontSettings& settings, SessionTable& sessions, Delivery& delivery,
                      ShareLedger& ledger, Mailroom& mailroom)
      : settings_(&settings),
        sessions_(&sessions),
        delivery_(&delivery),
        ledger_(&ledger),
        mailroom_(&mailroom) {}

  // Returns the id by which the home knows a group.
  [[nodiscard]] static std::uint64_t group_of(TenantId tenant, mqtt::TopicFilter filter,
                                              const FrontSettings& settings);
  [[nodiscard]] ThreadIndex home(std::uint64_t group) const { return ledger_->home(group); }

  // Adds a shared subscription to the session and returns its number there. The session must have
  // fewer than Shares::kMax of them. If `keeps` is true, `join` also calls `keep`.
  [[nodiscard]] std::uint16_t join(SessionSlot& slot, mqtt::TopicFilter filter, bool keeps);
  void leave(SessionSlot& slot, std::uint16_t share);
  // Tells the session's groups that the client is connected and its window is set.
  void connected(SessionSlot& slot);
  // Lets groups give a stalled member messages again, once its write buffer is half empty.
  void written(SessionSlot& slot);
  // A keeper of the AMQP gateway only keeps its groups alive, so it is always barred (ADR 0068).
  [[nodiscard]] static bool is_keeper(const SessionSlot& slot);
  // Applies the current access rules for the client and the group's topics. If `is_barred` is true,
  // the session stays a member but gets no messages.
  void authorize(SessionSlot& slot, std::uint16_t share, bool all_topics_allowed, bool is_barred);
  // Asks the home to store the group's messages in a shard, because a persistent session takes them
  // at QoS 1 or 2.
  void keep(SessionSlot& slot, std::uint16_t share);
  // On a single node, tells the home what the member asks of the group's full queue.
  void choose(SessionSlot& slot, std::uint16_t share, records::WhenFull when_full);
  // Returns the session's messages to their groups. The session then leaves the groups one by one.
  void session_ends(SessionSlot& slot);

  // Delivers a message that was assigned to a session of this front. Returns nothing if the session
  // has ended or is no longer a member.
  [[nodiscard]] std::optional<Outcome> deliver(const ShareTarget& target, PublishLayouts& layouts);
  // Returns the client id of a member of this front.
  [[nodiscard]] std::string client_id(const routing::SharedMember& member) const;
  // Passes a message from another node or from a shard to the group's home, which gives it to a
  // member on this node at QoS 0.
  void bring(const GroupNodes::Parcel& parcel, Instant received);
  // Delivers a message that a home on another front has assigned, and mails the outcome back.
  void take(const MailedPublish& mailed);

 private:
  // Reports the outcome of a delivery to the group's home on another front.
  void answer(const MailedPublish& mailed, std::optional<Outcome> outcome);

  const FrontSettings* settings_;
  SessionTable* sessions_;
  Delivery* delivery_;
  ShareLedger* ledger_;
  Mailroom* mailroom_;
  PublishLayouts layouts_;
};

}  // namespace godwit::front
