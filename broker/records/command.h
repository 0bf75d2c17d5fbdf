// What a data shard's log says, as values. What each does is in broker/shard; the fields are those
// of proto/shard/v1/commands.proto, where they are explained.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "broker/mqtt/share_strategy.h"
#include "broker/mqtt/types.h"
#include "broker/records/group_list.h"
#include "broker/records/ids.h"

namespace godwit::records {

// Runs of bytes are strings here: they are moved from and to protobuf without a copy.

struct Attach {
  NodeId node;
  LaneId process;
  std::optional<std::uint32_t> expiry_seconds_max = {};
  friend bool operator==(const Attach&, const Attach&) = default;
};

struct Will {
  std::string message;  // One message record.
  std::uint32_t delay_seconds = 0;
  friend bool operator==(const Will&, const Will&) = default;
};

struct Open {
  TenantId tenant;
  std::string client_id;
  std::string user_name;
  std::uint64_t client_hash = 0;
  Attachment attachment;
  ConnectionNumber connection;
  bool clean_start = false;
  std::uint32_t expiry_interval_seconds = 0;
  std::uint16_t receive_maximum = 0;
  std::uint32_t queue_messages_max = 0;
  std::uint64_t queue_bytes_max = 0;
  std::optional<Will> will;
  // Rises among those that a process asks of a shard; one that is not higher was asked before. 0:
  // it cannot be asked twice.
  std::uint64_t number = 0;
  // Its client is connected since a leader has registered it under this epoch (P-12), and makes way
  // for whoever has a session by now. 0: it is new.
  Epoch registered;
  std::optional<bool> by_certificate = {};
  std::optional<std::string> gone_user_name = {};
  friend bool operator==(const Open&, const Open&) = default;
};

// A session and the ownership under which something is said of it (P-8).
struct Owned {
  SessionNumber session;
  Epoch epoch;
  friend bool operator==(const Owned&, const Owned&) = default;
};

struct Fenced {
  Owned by;
  Epoch former_epoch;
  bool said_goodbye = false;
  friend bool operator==(const Fenced&, const Fenced&) = default;
};

struct Close {
  Owned by;
  bool keeps_will = false;
  std::optional<std::uint32_t> expiry_interval_seconds;
  friend bool operator==(const Close&, const Close&) = default;
};

// Where the messages of a shared group of several nodes wait, and who gets them.
struct GroupPlace {
  GroupId id;
  ShardId shard;
  mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin;
  friend bool operator==(const GroupPlace&, const GroupPlace&) = default;
};

// How far retained messages have been read for a subscription (proto/shard/v1/commands.proto).
struct RetainedPosition {
  std::uint16_t threads = 1;
  std::uint16_t thread = 0;
  std::string topic;
  friend bool operator==(const RetainedPosition&, const RetainedPosition&) = default;
};

struct SubscriptionRecord {
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool no_local = false;
  bool retain_as_published = false;
  bool all_topics_allowed = false;
  std::uint32_t identifier = 0;  // 0: none.
  // Not all retained messages have come to the session that this subscription asked for.
  bool retained_pending = false;
  // Since this place in the session's queue. Its shard sets it.
  QueueSequence retained_since;
  std::optional<GroupPlace> group;  // Of a shared subscription; nothing on a node alone.
  std::vector<RetainedPosition> retained_read;  // If retained_pending: what has come.
  // Of such a one: its client may not see all of its topics by now, so its group passes it over.
  bool is_barred = false;
  friend bool operator==(const SubscriptionRecord&, const SubscriptionRecord&) = default;
};

struct Subscribe {
  struct One {
    std::string filter;
    SubscriptionRecord options;
    friend bool operator==(const One&, const One&) = default;
  };
  Owned by;
  std::vector<One> subscriptions;
  friend bool operator==(const Subscribe&, const Subscribe&) = default;
};

struct Unsubscribe {
  Owned by;
  std::vector<std::string> filters;
  friend bool operator==(const Unsubscribe&, const Unsubscribe&) = default;
};

struct PublishBatch {
  LaneId lane;
  LaneSequence first;
  std::string messages;  // Message records.
  friend bool operator==(const PublishBatch&, const PublishBatch&) = default;
};

struct Destinations {
  std::vector<ShardId> shards;
  std::vector<NodeId> nodes;
  std::optional<ShardId> retained;
  std::string groups;  // A GroupList: those that are in `shards` because of a shared group.
  friend bool operator==(const Destinations&, const Destinations&) = default;
};

struct Qos2Receive {
  Owned by;
  mqtt::PacketId packet_id;
  std::string message;  // One message record.
  Destinations destinations;
  friend bool operator==(const Qos2Receive&, const Qos2Receive&) = default;
};

struct Qos2Release {
  Owned by;
  mqtt::PacketId packet_id;
  friend bool operator==(const Qos2Release&, const Qos2Release&) = default;
};

enum class AckKind : std::uint8_t {
  kPuback = 1,
  kPubrec = 2,
  kPubcomp = 3,
  kPubrecRefused = 4,  // With a reason code of 0x80 or more: the exchange is over.
  kSettled = 5,        // Of a shared group's session: a member has it, at whatever QoS.
  kNotAllowed = 6,     // Its client may not see it, and has not: for others of its shared group.
  // Of a shared group's session on a node alone: no member who is there may see it. It waits aside,
  // so that others pass.
  kSetAside = 7,
  kAskAgain = 8,  // The same: somebody may see by now what waits aside. The packet id says nothing.
};
struct Ack {
  AckKind kind = AckKind::kPuback;
  mqtt::PacketId packet_id;
  friend bool operator==(const Ack&, const Ack&) = default;
};
struct Acks {
  Owned by;
  std::vector<Ack> acks;
  // PUBACKs count although the session has a newer epoch, as long as the connection that they came
  // on is not fenced. The leader sets this if every replica knows it.
  bool count_until_fenced = false;
  friend bool operator==(const Acks&, const Acks&) = default;
};

struct WillSet {
  Owned by;
  std::optional<Will> will;
  friend bool operator==(const WillSet&, const WillSet&) = default;
};

struct WillFire {
  SessionNumber session;
  WillNumber will;
  Destinations destinations;
  friend bool operator==(const WillFire&, const WillFire&) = default;
};

using Destination = std::variant<ShardId, NodeId>;
struct OutboxDone {
  Destination destination;
  LaneSequence sequence;
  friend bool operator==(const OutboxDone&, const OutboxDone&) = default;
};

struct OwnerLost {
  Attachment attachment;
  friend bool operator==(const OwnerLost&, const OwnerLost&) = default;
};

struct RetainedBatch {
  Owned by;
  std::string filter;
  std::string messages;  // Message records.
  bool last = false;
  // Rises from 1 on each connection: a shard may be asked twice. 0: it is not.
  std::uint64_t number = 0;
  std::vector<RetainedPosition> read;  // With this batch. Empty: as far as before.
  friend bool operator==(const RetainedBatch&, const RetainedBatch&) = default;
};

// A message leaves the window of a group's session for a member that is a durable session (P-11).
struct GroupAssign {
  Owned by;  // The group's session.
  mqtt::PacketId packet_id;
  ShardId member_shard;
  std::string client_id;
  std::string filter;  // "$share/…", as the member has subscribed to it.
  friend bool operator==(const GroupAssign&, const GroupAssign&) = default;
};

using Command = std::variant<Attach, Open, Fenced, Close, Subscribe, Unsubscribe, PublishBatch,
                             Qos2Receive, Qos2Release, Acks, WillSet, WillFire, OutboxDone,
                             OwnerLost, RetainedBatch, GroupAssign>;

// The leader's access rules do not let these sessions see this topic.
struct Denial {
  std::string topic;
  std::vector<SessionNumber> sessions;  // They are sorted.
  friend bool operator==(const Denial&, const Denial&) = default;
};

// One entry of the log. Without commands it only moves the time (P-14).
struct Entry {
  ShardTime time;
  std::vector<Command> commands;
  std::vector<Denial> denials = {};  // They are sorted by topic, and hold for this entry only.
  friend bool operator==(const Entry&, const Entry&) = default;
};

}  // namespace godwit::records
