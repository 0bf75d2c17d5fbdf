// The shared groups whose home is this front (MQTT 5.0, 4.8.2; P-11). Only the home
// chooses the member that gets each message.
//
//   no member connected    QoS 1 and 2 wait with the group, QoS 0 is dropped
//   no member has credit   QoS 1 and 2 wait with the group
//   no member has room     QoS 0 goes to another node, or else to a full member, which may drop it
//   no member may see it   QoS 1 and 2 wait aside, so that other messages pass, until a member
//                          connects or gains rights
//   last member leaves     the group ends, and its waiting messages are dropped (E-032)
//
// While all members are clean sessions, waiting QoS 1 and 2 messages are in this front's memory. As
// soon as a persistent session is a member, they are in the group's own session in a shard
// (fanout/shared/group_storage.h), which sends the home only one window of messages at a time. Such
// messages have a packet id in that session, and stay there until a member has finished with them.
// The waiting messages have the limits of a session's queue; beyond them the oldest is dropped and
// counted.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/front/delivery/mailroom.h"
#include "broker/front/delivery/publish_layouts.h"
#include "broker/front/fanout/shared/group_nodes.h"
#include "broker/front/fanout/shared/group_storage.h"
#include "broker/front/fanout/shared/shared_subscriptions.h"
#include "broker/records/group_list.h"
#include "broker/routing/shared_group.h"
#include "broker/routing/topic_index.h"
#include "broker/session/facts.h"

namespace godwit::front {

class SharedGroups {
 public:
  struct Needs {
    const FrontSettings& settings;
    SharedSubscriptions& members;
    GroupStorage& group_storage;
    GroupNodes& nodes;
    Mailroom& mailroom;
    routing::TopicIndex& index;
    FrontProbe& probe;
  };
  explicit SharedGroups(const Needs& needs) : needs_(needs) {}
  ~SharedGroups();
  SharedGroups(const SharedGroups&) = delete;
  SharedGroups& operator=(const SharedGroups&) = delete;

  // Groups share the topic index with sessions, which use the lower half of the numbers.
  [[nodiscard]] static bool is_group(routing::Subscriber subscriber) {
    return (subscriber.value() & kGroupBit) != 0;
  }

  struct Origin {
    std::uint32_t publisher = 0;  // A hash of the publishing client.
    bool stays_here = false;      // The message is not for other nodes.
    bool has_expired = false;     // As in PublishSource.
  };
  // Handles a publish that matches the group's filter. `named` lists the groups that get the
  // message through their shards or at other nodes.
  void publish(routing::Subscriber number, Origin origin, const records::GroupList& named,
               PublishLayouts& layouts);
  // Returns true if at least one of `groups` is not in `named`.
  [[nodiscard]] bool want(std::span<const routing::Subscriber> groups,
                          const records::GroupList& named) const;

  // --- from members' fronts --------------------------------------------------------------------

  void update(const ShareUpdate& update, Instant now);
  void take_back(const ShareReturned& returned, Instant now);
  void settled(const ShareSettled& settled);

  // --- from shards -----------------------------------------------------------------------------

  // Records that a persistent session has joined or left a group. `is_start` is true if it was a
  // member before this process started; the group then has its session already.
  void durable_member(const records::RouteTold& told, bool is_start);
  // Ends a group's session that was found at startup if the group has no member. It is called after
  // all members are reported.
  void end_if_unknown(TenantId tenant, std::uint64_t group);
  // Handles the shard's reply that the group's session is open.
  void opened(ShardId shard, const records::Opened& opened, Instant now);
  // Offers a message from a group's session to the members.
  void deliver(const records::Delivered& delivered, Instant now);
  // Delivers a message to the member that claimed it, now that the shard has removed it.
  void claim_done(std::uint64_t claim, Instant now);
  void claim_refused(std::uint64_t claim, Instant now);

  [[nodiscard]] std::size_t size() const { return by_id_.size(); }
  // Counts the group's messages that wait in this front's memory.
  [[nodiscard]] session::QueueFacts waiting_in(std::uint64_t id) {
    const Group* group = find(id);
    return group == nullptr
               ? session::QueueFacts()
               : session::QueueFacts{.messages = group->queue.size() + group->aside.size(),
                                     .bytes = group->queue_bytes};
  }

 private:
  static constexpr std::uint32_t kGroupBit = 0x8000'0000U;

  // A waiting message with its metadata.
  struct Waiting {
    mqtt::MessageRef message;
    std::uint32_t publisher = 0;
    mqtt::PacketId kept;  // Packet id in the group's session; none if only in memory.
  };
  // A message that a member gets as soon as the group's shard has removed it.
  struct Claim {
    ShareTarget target;
    mqtt::MessageRef message;
  };
  struct Group {
    std::uint64_t id = 0;
    TenantId tenant;
    FilterId filter;
    routing::SharedGroup members;
    std::string text;                   // The filter, "$share/…".
    std::uint32_t durable_members = 0;  // Count reported by shards, connected or not.
    std::uint32_t told_full = 0;        // Number of full members, as the other nodes know it.
    std::deque<Waiting> queue;
    // These claims wait for their member's credit. Their messages stay in the shard meanwhile, so
    // the window of the group's session bounds their number.
    std::vector<Claim> put_off;
    std::deque<Waiting> aside;    // Messages that no connected member may see.
    std::size_t queue_bytes = 0;  // Bytes in `queue` and `aside` together.
    bool has_aside = false;       // True if messages are set aside, here or in the group's shard.
  };
  // A message on its way to a member.
  struct Offer {
    std::uint32_t publisher = 0;
    mqtt::PacketId kept = mqtt::kNoPacketId;
    // These fields record which members were asked, as in ShareTarget; `last` is the latest one.
    std::uint32_t refusals = 0;
    std::uint32_t version = 0;
    bool is_forbidden = false;
    routing::SharedMember last = {};
    std::uint32_t hand_ons = 0;  // As in records::ForNode.

    [[nodiscard]] bool was_refused_by_all(const routing::SharedGroup& members) const;
  };

  [[nodiscard]] Group* find(std::uint64_t id);
  Group& find_or_make(std::uint64_t id, TenantId tenant, const std::string& filter);
  void end_if_empty(Group& group);
  // Tells the other nodes if the number of full members has changed.
  void tell_full(Group& group);
  void serve(const Group& group) {
    needs_.group_storage.serve(group.id, group.members.present_count() > 0);
  }
  // Returns true if the group's shard is to hand out the messages but does not do so yet. All QoS 1
  // and 2 messages wait until it does.
  [[nodiscard]] bool is_moving(const Group& group) const {
    return needs_.group_storage.stores(group.id) && (!needs_.group_storage.is_named(group.id) ||
                                                     needs_.group_storage.opening(group.id) == 0);
  }
  [[nodiscard]] bool is_stale(const ShareTarget& from) const;

  // Returns false if the message has to wait, because no member is connected or none has room.
  [[nodiscard]] bool offer(Group& group, Offer offer, PublishLayouts& layouts);
  // Passes a message that cannot wait, and that no member with room takes, to another node or to a
  // full member. Returns false if there is neither.
  [[nodiscard]] bool overflow(Group& group, const Offer& offer, PublishLayouts& layouts);
  // Hands on messages that were on their way when the last member at this node left.
  void hand_on_all(const ShareReturned& returned);
  // Returns the member to ask next.
  [[nodiscard]] std::optional<routing::SharedMember> choose(Group& group, Offer& offer,
                                                            const PublishLayouts& layouts);
  // Acts on the outcome of an offer to a member of this front. Returns false if another member has
  // to be asked.
  [[nodiscard]] bool conclude(Group& group, const ShareTarget& target,
                              std::optional<Outcome> outcome, PublishLayouts& layouts);
  // Sends the message to a member of another front.
  void mail(const Group& group, const ShareTarget& target, PublishLayouts& layouts);
  // Has the shard remove a message as soon as its member has credit. A crash loses a removed
  // message, so none may pile up in a session.
  void claim(Group& group, Claim claim);
  // Goes on with the claims that were put off. Those of a member that is away return to the queue.
  void resume_claims(Group& group, Instant now);
  void drop(Group& group, mqtt::PacketId kept, DropReason why);

  void wait(Group& group, const Offer& offer, PublishLayouts& layouts);
  // Holds a message back until `ask_again`, which runs when a member connects or its rights change.
  void set_aside(Group& group, const Offer& offer, PublishLayouts& layouts);
  void ask_again(Group& group);
  // Drops old messages until `message` fits. Returns false, and counts a drop, if it can never fit.
  [[nodiscard]] bool make_room(Group& group, const mqtt::Message& message);
  using Queue = std::deque<Waiting> Group::*;
  void push(Group& group, const Waiting& waiting, Queue queue = &Group::queue);
  Waiting pop(Group& group, Queue queue = &Group::queue);
  void put_back(Group& group, const Waiting& first);
  void drain(Group& group, Instant now);

  Needs needs_;
  std::vector<std::unique_ptr<Group>> groups_;  // Indexed by number without kGroupBit.
  std::vector<std::uint32_t> free_;
  std::unordered_map<std::uint64_t, std::uint32_t> by_id_;  // The ids are keyed hashes.
  std::unordered_map<std::uint64_t, Claim> claims_;
  std::uint64_t last_claim_ = 0;
  PublishLayouts layouts_;
};

}  // namespace godwit::front
