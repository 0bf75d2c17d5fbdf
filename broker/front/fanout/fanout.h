// Distributes a publish to all its destinations: the sessions of this front, the other fronts,
// shards, other nodes, and the retained store.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/front/delivery/mailroom.h"
#include "broker/front/delivery/publish_layouts.h"
#include "broker/front/fanout/long_fanouts.h"
#include "broker/front/fanout/receivers.h"
#include "broker/front/fanout/shared/group_nodes.h"
#include "broker/front/fanout/shared/shared_groups.h"
#include "broker/front/retained/retained.h"
#include "broker/front/shards/held_leases.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/shards/shard_publisher.h"
#include "broker/front/state/session_table.h"
#include "broker/mqtt/frame.h"
#include "broker/routing/route_table.h"
#include "broker/routing/topic_index.h"

namespace godwit::front {

// The origin of a publish.
struct PublishSource {
  TenantId tenant;
  // The publishing session, for No Local; null if the broker or another front is the source.
  const SessionSlot* publisher = nullptr;
  // The lower half of the publisher's client_hash if the publisher is not in this front; 0 means
  // there is no publisher.
  std::uint32_t publisher_hash = 0;
  // The packet as it arrived, if it can be forwarded unchanged.
  const mqtt::Frame* frame = nullptr;
  mqtt::ProtocolVersion frame_version = mqtt::ProtocolVersion::k5_0;
  Instant received{};
  // The time of publication of a message from another node, which may have been delayed there;
  // kNever means that the message is new.
  Instant published = kNever;
  // The ticket identifies who waits for the end of the fan-out.
  FanoutTicket ticket = {};
  // If true, shards and other nodes already have the message (P-3), or do not need it.
  bool is_in_shards = false;
  // The shared groups that get the message in their shards. Null means that the message enters the
  // broker here, and this front names the groups that it knows to be stored in shards.
  const records::GroupList* named = nullptr;
  bool is_for_groups = true;  // If false, shared groups do not get the message.
  // If false, the message is delivered but not retained (packets/places.h). Wills always have a
  // place.
  bool has_place = true;
};

struct FanoutResult {
  // If false, the fan-out continues in later turns, and LongFanouts returns the source's ticket
  // when all receivers have the message.
  bool done = true;
  // If true, PendingAcks acknowledges the publish when the message is safe, so the caller must not.
  bool has_pending_ack = false;
};

class Fanout {
 public:
  struct Needs {
    const FrontSettings& settings;
    ConnectionTable& connections;
    SessionTable& sessions;
    Retained& retained;
    SharedGroups& groups;
    SharedSubscriptions& members;
    LongFanouts& long_fanouts;
    Mailroom& mailroom;
    const routing::TopicIndex& index;
    const routing::RouteTable& routes;
    const HeldLeases& leases;
    GroupNodes& group_nodes;
    ShardLink& link;
    ShardPublisher& shards;
    PendingAcks& pending_acks;
  };
  explicit Fanout(const Needs& needs) : needs_(needs) {}

  // Sends a publish that has entered the broker on this front to local subscribers, other fronts
  // and shards, and to the retained store if RETAIN is set.
  FanoutResult distribute(const mqtt::Publish& publish, const PublishSource& source);
  // Returns the destinations of a publish, for callers that send it through a shard's lane (P-3).
  [[nodiscard]] records::Destinations destinations(const mqtt::Publish& publish,
                                                   const PublishSource& source);
  // Delivers a publish that another front has handed over. Returns FanoutResult::done.
  bool from_mail(const MailedPublish& mailed);

 private:
  bool deliver_locally(const mqtt::Publish& publish, const PublishSource& source,
                       const records::GroupList& named);
  void hand_to_others(const mqtt::Publish& publish, const mqtt::Publish* retained,
                      const PublishSource& source, const records::GroupList& named);
  // Fills `destinations_` with threads, and `nodes_`, `shards_` and `named_`.
  void find_destinations(const mqtt::Publish& publish, const PublishSource& source);
  // P-1: makes all shards destinations of the publish, because the route lease of some shard has
  // expired.
  void leave_it_to_all_shards();
  void name_group(std::uint64_t group);
  // Sends the message to a member of each group that does not get it from a shard (P-21). A group
  // with a member on this node is served only if `and_here` is true; otherwise the local fan-out
  // reaches that group's home.
  void give_to_loose_groups(const mqtt::Publish& publish, const PublishSource& source,
                            bool and_here);
  void add_shard(ShardId shard);
  void add_node(NodeId node);
  // Adds a destination that is not a thread to `nodes_`, `shards_`, `named_` or `loose_groups_`.
  void file(const routing::Destination& destination, mqtt::Qos published);
  // Returns the topic's new retained message: `publish`, or an empty message if there is no room.
  // Null means that nothing changes.
  [[nodiscard]] const mqtt::Publish* to_retain(const mqtt::Publish& publish,
                                               const PublishSource& source);
  // Returns true if it created a pending acknowledgement.
  bool hand_to_shards(const mqtt::Publish& publish, const mqtt::Publish* retained,
                      const PublishSource& source, bool is_fanned_out);
  [[nodiscard]] std::uint64_t full_hash_of_publisher(const PublishSource& source) const;
  // Returns the publisher's hash for shared subscriptions; may be 0 if their strategy needs none.
  [[nodiscard]] std::uint32_t hash_of_publisher(const PublishSource& source) const;

  Needs needs_;

  // These members are reused for each publish.
  PublishLayouts layouts_;
  Receivers receivers_;
  std::vector<routing::Destination> destinations_;
  std::vector<NodeId> nodes_;
  std::vector<ShardId> shards_;
  mqtt::Publish removal_;                    // Empty message that to_retain returns.
  Bytes named_;                              // A GroupList.
  std::vector<std::uint64_t> loose_groups_;  // Other matching groups, in a cluster.
};

}  // namespace godwit::front
