// Forwarding finds the destinations of a publish beyond this front, and sends it to those that are
// shards or other nodes.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "broker/front/fanout/publish_source.h"
#include "broker/front/fanout/qos0_queues.h"
#include "broker/front/fanout/shared/group_nodes.h"
#include "broker/front/fanout/shared/group_parts.h"
#include "broker/front/fanout/shared/shared_subscriptions.h"
#include "broker/front/retained/way_waits.h"
#include "broker/front/shards/beat.h"
#include "broker/front/shards/held_leases.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/shards/shard_publisher.h"
#include "broker/routing/route_table.h"

namespace godwit::front {

// All functions after `find` concern the publish that was passed to it last.
class Forwarding {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    const routing::RouteTable& routes;
    const HeldLeases& leases;
    GroupNodes& group_nodes;
    SharedSubscriptions& members;
    LongFanouts& long_fanouts;
    ShardPublisher& shards;
    PendingAcks& pending_acks;
    WayWaits& way_waits;
    Beat& beat;
    FrontProbe& probe;
  };
  explicit Forwarding(const Needs& needs)
      : needs_(needs),
        qos0_queues_({needs.settings, needs.leases, needs.shards, needs.beat, needs.probe}),
        parts_(needs.settings, needs.leases) {}

  [[nodiscard]] Qos0Queues& qos0_queues() { return qos0_queues_; }

  // Returns false if no other front, shard or node can want any message.
  [[nodiscard]] bool may_have_destinations(Instant now) const {
    return !needs_.settings.shards.routes->empty() || !needs_.routes.empty() ||
           !needs_.leases.knows_all_routes(now);
  }
  // Returns the shards and groups that are known to store a publish at QoS 1 or 2, and the nodes
  // whose clients get it from there.
  [[nodiscard]] records::Destinations keepers_of(TenantId tenant,
                                                 const mqtt::Publish& publish) const;
  // Returns whether a publish at QoS 1 or 2 would have to go to a shard that is down.
  [[nodiscard]] bool is_blocked(TenantId tenant, const mqtt::Publish& publish, Instant now) const {
    return needs_.leases.may_have_down_shards() &&
           needs_shard(tenant, publish, now,
                       [&](ShardId one) { return needs_.leases.is_down(one, now); });
  }
  // The same for a full one. At QoS 2 the publish passes `session`, if that is given.
  [[nodiscard]] bool needs_full_shard(TenantId tenant, const mqtt::Publish& publish, Instant now,
                                      std::optional<ShardId> session = {}) const {
    const auto is_full = [this](ShardId one) { return needs_.leases.is_full(one); };
    return needs_.leases.has_full_shards() &&
           ((session && is_full(*session)) || needs_shard(tenant, publish, now, is_full));
  }

  void find(const mqtt::Publish& publish, const PublishSource& source);
  [[nodiscard]] std::span<const routing::Destination> threads() const { return threads_; }
  // Returns the shared groups that get the message in their shards.
  [[nodiscard]] records::GroupList named() const { return records::GroupList(named_); }

  // Sends the publish to other nodes for the groups whose next member is there. Returns the groups
  // whose homes on this node must skip it: these and the named ones.
  [[nodiscard]] records::GroupList share_out(const mqtt::Publish& publish,
                                             const PublishSource& source);
  // Sends the publish to its nodes and shards. `retained` is the topic's new retained message, or
  // null. `is_fanned_out` means that the local subscribers have the message. Returns true if
  // PendingAcks will acknowledge the publish.
  bool send(const mqtt::Publish& publish, const mqtt::Publish* retained,
            const PublishSource& source, bool is_fanned_out);
  // Leaves a QoS 1 publish to the shard of its topic (P-24). PendingAcks will acknowledge it.
  void send_ordered(const mqtt::Publish& publish, const PublishSource& source,
                    const records::Destinations& to);
  // Returns the other nodes and the shards, for a caller that leaves the sending to a shard (P-3).
  [[nodiscard]] records::Destinations leave_to_shard(const mqtt::Publish& publish,
                                                     const PublishSource& source);

 private:
  void look_up(TenantId tenant, mqtt::TopicName topic,
               std::vector<routing::Destination>& out) const;
  // Adds a destination that is not a thread to `nodes_`, `shards_`, `named_` or `loose_groups_`.
  void file(const routing::Destination& destination, mqtt::Qos published);
  [[nodiscard]] bool needs_shard(TenantId tenant, const mqtt::Publish& publish, Instant now,
                                 const std::function<bool(ShardId)>& is_it) const;
  // Returns the shard that stores the messages of a destination.
  [[nodiscard]] std::optional<ShardId> shard_of(const routing::Destination& destination) const;
  // Removes what does not count in lost shards. Returns true if only an exclusion allows that.
  bool skip_lost(std::vector<routing::Destination>& all, Instant now) const;
  void add_shard(ShardId shard);
  void add_node(NodeId node);
  void name_group(std::uint64_t group);
  // P-1: makes all shards destinations of the publish, because the route lease of some shard has
  // expired.
  void leave_it_to_all_shards();
  // Calls give(parcel, node) for each group that does not get the message from a shard (P-21).
  template <class Give>
  void choose_nodes(const mqtt::Publish& publish, const PublishSource& source, Give give);
  // Says whether the named groups may get the publish without their shards (P-11).
  [[nodiscard]] bool may_go_straight(const mqtt::Publish& publish) const;
  [[nodiscard]] bool may_answer_early(const mqtt::Publish& publish, Instant now) const;
  // Returns true if PendingAcks will acknowledge the publish.
  bool hand_to_shards(const mqtt::Publish& publish, const mqtt::Publish* retained,
                      const PublishSource& source, bool is_fanned_out);

  Needs needs_;
  Qos0Queues qos0_queues_;
  GroupParts parts_;

  // These members are reused for each publish.
  std::vector<routing::Destination> threads_;
  std::vector<NodeId> nodes_;
  std::vector<ShardId> shards_;
  std::vector<ShardId> only_for_groups_;  // These of `shards_` have no other subscriber.
  records::Stamp stamp_;
  Bytes named_;                              // A GroupList.
  Bytes skipped_;                            // The GroupList that share_out returns.
  std::vector<std::uint64_t> loose_groups_;  // Other matching groups, in a cluster.
};

}  // namespace godwit::front
