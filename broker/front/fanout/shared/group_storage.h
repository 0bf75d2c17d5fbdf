// GroupStorage tracks the shared groups whose messages are stored in shards (P-11) because
// a persistent session is a member. For such a group whose home is this front, it also handles the
// exchange between the home and the group's shard. Only a single node does this; in a cluster the
// group's shard knows the members itself.
//
//   publisher's front ── names the group ──► the group's session in its shard
//                                              │ delivered        ▲ settled, assigned
//                                              ▼                  │
//                                            home ──► member ─────┘
//
// A publish at QoS 1 or 2 names (carries the ids of) the groups that its front knows to be stored.
// The named groups get the message in their shard, and all other groups get it from their home. So
// a group can become stored while clients publish, and each message takes exactly one path.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "broker/front/common/probe.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/in_shard.h"
#include "broker/routing/route_table.h"
#include "broker/session/session.h"

namespace godwit::front {

class GroupStorage {
 public:
  GroupStorage(const FrontSettings& settings, ShardLink& link, Mailroom& mailroom,
               routing::RouteTable& routes, FrontProbe& probe)
      : settings_(&settings),
        link_(&link),
        mailroom_(&mailroom),
        routes_(&routes),
        probe_(&probe) {}

  // Returns the shard that stores the group's messages.
  [[nodiscard]] static ShardId shard_of(std::uint64_t group, const FrontSettings& settings) {
    return records::shard_of(records::GroupId(group), settings.shards.count);
  }

  // --- every front -----------------------------------------------------------------------------

  // Makes publishes name this group from now on, or stop naming it. The call is idempotent.
  void name(const GroupNamed& named);
  [[nodiscard]] bool is_named(std::uint64_t group) const { return named_.contains(group); }

  // --- the home --------------------------------------------------------------------------------

  // Starts to store the group's messages: opens a session in its shard and tells all fronts.
  // `is_start` is true while the process starts: the fronts then know the group already, and its
  // session probably exists. If the session does exist, a call to `found` follows.
  void store(std::uint64_t group, TenantId tenant, const std::string& filter, bool is_start);
  void found(std::uint64_t group);
  [[nodiscard]] bool stores(std::uint64_t group) const { return stored_.contains(group); }
  // Sets whether a member is connected. Without one, the shard delivers no messages of the group.
  void serve(std::uint64_t group, bool has_members);
  // Returns a number that changes each time the group's session is opened. Messages that are
  // offered to members carry this number. Returns 0 if the session is not open.
  [[nodiscard]] std::uint32_t opening(std::uint64_t group) const;
  // Tells the shard of a stored group what its full queue does.
  void choose(std::uint64_t group, records::WhenFull when_full);
  // Ends the session of a group that has ended.
  void end(std::uint64_t group);
  // Discards the session of a group that ended with an earlier process.
  void discard(std::uint64_t group, TenantId tenant);
  // Replies with RouteConfirmed once all fronts name the group, or at once if it is not stored.
  void barrier(const GroupBarrier& barrier);
  // Records that another front now names the group.
  void known(const GroupKnown& known);

  // Returns true if the connection number belongs to the home of a group, not to a client.
  [[nodiscard]] static bool is_of_group(records::ConnectionNumber connection);
  // Returns the group of this connection, or nothing if the group has ended or was reopened.
  [[nodiscard]] std::optional<std::uint64_t> find(records::ConnectionNumber connection) const;
  void opened(ShardId shard, const records::Opened& opened);
  // Handles a request that the group's shard has refused: the session is reopened soon, and all
  // unsettled messages are delivered again.
  void refused(records::ConnectionNumber connection, Instant now);
  void refused(std::uint64_t group, Instant now);
  void tick(Instant now);
  [[nodiscard]] Instant next_deadline() const { return open_again_at_; }

  // Tells the shard that a message of the group's session is finished.
  void settle(std::uint64_t group, mqtt::PacketId packet_id) {
    say(group, {records::AckKind::kSettled, packet_id});
  }
  // Lets a message wait in the shard until `ask_again`, or until the session is reopened.
  void set_aside(std::uint64_t group, mqtt::PacketId packet_id) {
    say(group, {records::AckKind::kSetAside, packet_id});
  }
  void ask_again(std::uint64_t group);
  // Removes a QoS 2 message from the shard before a member gets it, because the message must not
  // reach two members (MQTT-4.8.2-5).
  void settle_first(std::uint64_t group, mqtt::PacketId packet_id, std::uint64_t claim);
  // Assigns a message to a member that has a persistent session.
  void assign(std::uint64_t group, mqtt::PacketId packet_id, const std::string& client_id);
  // Appends a message that only this process has to the group's queue.
  void put(std::uint64_t group, TenantId tenant, const mqtt::Publish& publish,
           std::uint32_t publisher);

 private:
  struct Stored {
    TenantId tenant;
    std::string filter;
    std::uint64_t version = 0;  // Version in GroupNamed and GroupKnown.
    InShard session;
    records::ConnectionNumber connection;  // The home's connection to the session; 0: closed.
    std::uint16_t unconfirmed = 0;         // Number of fronts that still owe GroupKnown.
    bool is_told = false;                  // All fronts were told to name the group.
    bool has_members = false;
    bool waits_to_open = false;
    records::WhenFull when_full = records::WhenFull::kUnsaid;  // Each opening repeats it.
    std::vector<GroupBarrier> waiting;
  };

  [[nodiscard]] records::ConnectionNumber new_connection();
  void open(std::uint64_t group, Stored& stored, bool goes_on);
  void close(Stored& stored, std::optional<std::uint32_t> expiry_interval_seconds);
  void tell_choice(const Stored& stored);
  void tell_fronts(std::uint64_t group, Stored& stored);
  void answer_waiting(Stored& stored);
  void say(std::uint64_t group, records::Ack ack);
  [[nodiscard]] static ShardWaiter waiter_of(const Stored& stored) {
    return {ShardWaiter::Kind::kGroup, stored.connection.value()};
  }

  const FrontSettings* settings_;
  ShardLink* link_;
  Mailroom* mailroom_;
  routing::RouteTable* routes_;
  FrontProbe* probe_;

  std::unordered_set<std::uint64_t> named_;
  std::unordered_map<std::uint64_t, Stored> stored_;  // By group.
  std::unordered_map<records::ConnectionNumber, std::uint64_t> by_connection_;
  std::uint64_t openings_ = 0;
  Instant open_again_at_ = kNever;
};

}  // namespace godwit::front
