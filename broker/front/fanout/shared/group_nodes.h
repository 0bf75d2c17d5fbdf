// GroupNodes spreads the messages that shared groups get at QoS 0 over the nodes of a cluster. Such
// messages bypass the group's shard (P-11, P-21). The publisher's front chooses a node, and the
// group's home on that node chooses the member. If no member there takes the message, the home
// hands it on to another node.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <utility>

#include "broker/front/shards/shard_link.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/routing/group_spread.h"

namespace godwit::front {

// Returns the hash by which the strategy picks a node and a member, if it uses one. The result is
// equal on all nodes. `publisher` is PublishSource::share_hash.
[[nodiscard]] std::optional<std::uint64_t> strategy_hash(const FrontSettings& settings,
                                                         mqtt::TopicName topic,
                                                         std::uint32_t publisher);

class GroupNodes {
 public:
  // A message is handed on at most this often, however many nodes there are.
  static constexpr std::uint32_t kHandOnsMax = 4;

  // A message for one member of a group.
  struct Parcel {
    std::uint64_t group = 0;
    TenantId tenant;
    const mqtt::Publish& publish;
    std::uint32_t publisher = 0;  // PublishSource::share_hash.
    std::uint32_t hand_ons = 0;
  };

  GroupNodes(const FrontSettings& settings, ShardLink& link) : settings_(&settings), link_(&link) {}

  // Records the members at a node. Returns true if it has got its first or lost its last one.
  [[nodiscard]] bool hear(std::uint64_t group, const records::NodeRouteTold& told);
  // Tells all nodes how many members at this node have no room.
  void tell(records::FullMembers full) { link_->mail().full_members.push_back(std::move(full)); }

  [[nodiscard]] bool has_members(std::uint64_t group) const { return all_.contains(group); }
  [[nodiscard]] bool has_members_here(std::uint64_t group) const {
    const auto found = all_.find(group);
    return found != all_.end() && found->second.has_members_here();
  }
  // Returns the node for a new message; this node if no member is known.
  [[nodiscard]] NodeId choose(const Parcel& parcel);
  // Sends the message to the group's home on another node, at most once and without a reply.
  void send(const Parcel& parcel, NodeId node);
  // Sends a message that no member here takes to a node with room. Returns false if there is none,
  // or if the message has been handed on too often.
  [[nodiscard]] bool hand_on(Parcel parcel);

 private:
  const FrontSettings* settings_;
  ShardLink* link_;
  std::unordered_map<std::uint64_t, routing::GroupSpread> all_;  // The ids are keyed hashes.
};

}  // namespace godwit::front
