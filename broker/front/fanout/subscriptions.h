// The subscriptions of this front's sessions. Each is recorded in the session, in the topic index,
// and as a route at the other fronts of this node and of other nodes. Only this class changes these
// records, and it changes them together.
//
// The index stores a filter's text once for all its subscribers; a session stores only its number.
// So a lookup by text goes to the index, which also rebuilds the texts of a session's filters.
//
//   by text ──► FilterId ──► bits of this subscriber ──► place ──► session's list ──► FilterId
//
// Thread: the front's. Pure.
#pragma once

#include "broker/access/rules/policy.h"
#include "broker/front/common/probe.h"
#include "broker/front/common/settings.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/fanout/shared/shared_subscriptions.h"
#include "broker/front/fanout/way_change.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/session_table.h"
#include "broker/routing/topic_index.h"

namespace godwit::front {

class Subscriptions {
 public:
  Subscriptions(const FrontSettings& settings, const access::Policy& policy,
                routing::TopicIndex& index, SharedSubscriptions& shared, Mailroom& mailroom,
                ShardLink& link, FrontProbe& probe)
      : settings_(&settings),
        policy_(&policy),
        index_(&index),
        shared_(&shared),
        mailroom_(&mailroom),
        link_(&link),
        probe_(&probe) {}

  // Creates or replaces the subscription (MQTT-3.8.4-3). Returns true if it is new; the other
  // fronts are then told. `identifier` is the Subscription Identifier; 0 means none.
  bool add(SessionSlot& slot, const mqtt::FilterRequest& request, std::uint32_t identifier,
           access::FilterAccess allowed);
  [[nodiscard]] bool contains(const SessionSlot& slot, mqtt::TopicFilter filter) const;
  // Removes the subscription. Returns true if it existed (MQTT-3.10.4-1).
  bool remove(SessionSlot& slot, mqtt::TopicFilter filter);
  // Does what `add` does for a SUBSCRIBE, but leaves the direct way open until `confirm` (P-26).
  bool change(SessionSlot& slot, mqtt::FilterRequest request, std::uint32_t identifier,
              access::FilterAccess allowed, WayChange& way);
  void confirm(SessionSlot& slot, const WayChange& way);
  // Returns whether topics may go from the shard's way to the direct one when this filter ends.
  [[nodiscard]] bool hides_direct(const SessionSlot& slot, mqtt::TopicFilter filter) const;
  // Removes all subscriptions of a session that has ended (E-009).
  void remove_all(SessionSlot& slot);
  // Checks the session's subscriptions against the access rules again, which may have changed.
  void authorize_again(SessionSlot& slot);
  // Notes what an earlier connection has stored about a shared subscription: that the access rules
  // denied the group's messages to the client, which happens only in a cluster, and its choice.
  void resume_shared(SessionSlot& slot, mqtt::TopicFilter filter,
                     const records::SubscriptionRecord& stored);
  // Returns what a connected member asks of its group's full queue, and tells the group's home.
  records::WhenFull choose_when_full(SessionSlot& slot, mqtt::TopicFilter filter);
  // Says whether this is the keeper of a queue of one topic, to which its user may publish.
  [[nodiscard]] bool keeps_queue_of_sender(const SessionSlot& slot, mqtt::TopicFilter filter) const;

 private:
  // Notes whether the client may see all topics, so that messages from its shard need no check.
  void note_allowed(const SessionSlot& slot);
  // Returns whether a filter of the session at QoS 0 may share topics with this one.
  [[nodiscard]] bool overlaps_direct(const SessionSlot& slot, mqtt::TopicFilter filter) const;
  void count(const SessionSlot& slot, std::int64_t change);
  bool add_plain(SessionSlot& slot, const mqtt::FilterRequest& request, std::uint32_t identifier,
                 access::FilterAccess allowed);
  bool add_shared(SessionSlot& slot, const mqtt::FilterRequest& request, std::uint32_t identifier,
                  access::FilterAccess allowed);
  // Removes the subscription from everything except the session's own list.
  void take_out(SessionSlot& slot, mqtt::TopicFilter filter, FilterId number);
  void take_out_shared(SessionSlot& slot, mqtt::TopicFilter filter, std::uint16_t share);
  void tell_routes(SessionSlot& slot, mqtt::TopicFilter filter, bool add);
  void authorize_shared(SessionSlot& slot, mqtt::TopicFilter filter, std::uint16_t number);
  // In a cluster, tells the session's shard of a change that no SUBSCRIBE has made.
  void subscribe_again(SessionSlot& slot, mqtt::TopicFilter filter, const session::Share& share);

  const FrontSettings* settings_;
  const access::Policy* policy_;
  routing::TopicIndex* index_;
  SharedSubscriptions* shared_;
  Mailroom* mailroom_;
  ShardLink* link_;
  FrontProbe* probe_;
};

}  // namespace godwit::front
