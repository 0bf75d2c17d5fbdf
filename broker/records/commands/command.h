// The commands of a data shard's log, as values. broker/shard applies them. The fields are
// explained in proto/shard/v1/commands.proto.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "broker/access/grant.h"
#include "broker/mqtt/text/part.h"
#include "broker/mqtt/types/share_strategy.h"
#include "broker/mqtt/types/types.h"
#include "broker/records/commands/cutoff.h"
#include "broker/records/group_list.h"
#include "broker/records/ids.h"

namespace godwit::records {

// Byte sequences are strings here, so that they move from and to protobuf without a copy.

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

// Says which messages of QoS 0 the queue of a session takes (docs/internals/qos0-queues.md).
enum class QueuedQos0 : std::uint8_t { kNone, kRetained, kAll };
[[nodiscard]] constexpr bool takes(QueuedQos0 choice, bool retain) {
  return choice == QueuedQos0::kAll || (choice == QueuedQos0::kRetained && retain);
}
// A number that a later version has given a meaning stands for the widest choice.
[[nodiscard]] constexpr QueuedQos0 to_queued_qos0(std::uint32_t number) {
  return number < 2 ? static_cast<QueuedQos0>(number) : QueuedQos0::kAll;
}

// These choices need feature level 3. Each of the others needs the first.
struct QueueChoices {
  bool is_counted = false;
  bool refuses = false;
  bool dead_letters = false;
  bool takes_nothing = false;
  QueuedQos0 qos0 = QueuedQos0::kNone;  // It needs feature level 4.
  mqtt::Part part = {};  // It needs that level too, and counts only for a new session.
  // It needs that level too. Unless it is 0, a new session is a history that keeps messages so
  // long.
  std::uint32_t keep_seconds = 0;
  friend bool operator==(const QueueChoices&, const QueueChoices&) = default;
};

// A Login holds what an authenticator has said about a client. It needs feature level 3.
struct Login {
  access::Grant grant;
  std::uint64_t end_milliseconds = 0;  // The end counts from 1970. It is 0 without a grant or end.
  friend bool operator==(const Login&, const Login&) = default;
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
  // Rises with each Open that a process sends to a shard; an Open whose number is not higher is a
  // repeat. 0 means that this Open cannot be sent twice.
  std::uint64_t number = 0;
  // The client is already connected: a leader has registered it under this epoch (P-12). The Open
  // is refused if a session with its client id exists by now. 0 means a new connection.
  Epoch registered;
  std::optional<bool> by_certificate = {};
  std::optional<std::string> gone_user_name = {};
  std::optional<std::string> announced_address = {};
  bool is_name_ignored = false;
  Epoch namesake_until = {};
  QueueChoices choices = {};
  Login login = {};
  Epoch yields_after = {};
  friend bool operator==(const Open&, const Open&) = default;
};

// Names the session of a command and the epoch under which its owner sends the command (P-8).
struct Owned {
  SessionNumber session;
  Epoch epoch;
  friend bool operator==(const Owned&, const Owned&) = default;
};

// Replaces the login of a connected session, because its client has authenticated again.
struct Renew {
  Owned by;
  Login login;
  friend bool operator==(const Renew&, const Renew&) = default;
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

// Says where the messages of a shared group wait in a cluster, and how a member is chosen.
struct GroupPlace {
  GroupId id;
  ShardId shard;
  mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin;
  std::uint8_t parts = 1;  // The member is in so many parts of the group. `shard` has the first.

  [[nodiscard]] ShardId shard_of(std::uint8_t index, std::uint16_t shard_count) const {
    return index == 0 ? shard : records::shard_of(part_of(id, index), shard_count);
  }
  friend bool operator==(const GroupPlace&, const GroupPlace&) = default;
};

// Says how far retained messages have been read for a subscription (proto/shard/v1/commands.proto).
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
  // Some retained messages that this subscription asked for have not reached the session yet.
  bool retained_pending = false;
  // Position in the session's queue since which those messages are pending. The shard sets it.
  QueueSequence retained_since;
  std::optional<GroupPlace> group;  // Set for a shared subscription, but not on a single node.
  std::vector<RetainedPosition> retained_read;  // Progress so far, if retained_pending.
  // The subscription is shared and its client is no longer allowed to see some of its topics, so
  // the group skips this member.
  bool is_barred = false;
  WhenFull when_full = WhenFull::kUnsaid;  // The member asks this of the queue of its group.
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
  std::uint64_t cutoffs_sum = 0;
  std::uint64_t rank = 0;  // That of the messages, if they are parked (peers/outage.h).
  friend bool operator==(const PublishBatch&, const PublishBatch&) = default;
};

// Gives one message of a lane to some of its receivers. The last slice makes it taken.
struct PublishSlice {
  PublishBatch batch;                   // It has one message.
  SessionNumber after;                  // The earlier slices have reached this session.
  std::vector<SessionNumber> sessions;  // In ascending order.
  bool last = false;

  friend bool operator==(const PublishSlice&, const PublishSlice&) = default;
};

struct Destinations {
  std::vector<ShardId> shards;
  std::vector<NodeId> nodes;
  std::optional<ShardId> retained;
  std::string groups;         // A GroupList of the shared groups whose shards are in `shards`.
  bool is_ordered = false;    // Only `retained` gets the message, and passes it on (P-24).
  bool is_versioned = false;  // That shard also numbers it, and adds receivers (P-10).
  friend bool operator==(const Destinations&, const Destinations&) = default;
};

// Changes nothing. The leader answers when messages have reached their destinations (P-24).
struct AwaitArrival {
  Destinations outboxes = {};     // What waits for these shards and nodes at this entry.
  SessionNumber session = {};     // The QoS 2 publishes of this session; 0 means none.
  mqtt::PacketId packet_id = {};  // Only this one of them; 0 means all.
  bool with_all_nodes = false;    // `outboxes` includes every node.
  friend bool operator==(const AwaitArrival&, const AwaitArrival&) = default;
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
  kPubrecRefused = 4,  // PUBREC with a reason code of 0x80 or more; it ends the exchange.
  kSettled = 5,        // A member has a group's message, or an operator clears a client's.
  // The client may not see the message and has not seen it. The message goes to other members of
  // its shared group.
  kNotAllowed = 6,
  // No connected member may see this message of a group's session (single node only). The message
  // is set aside, so that later messages can pass.
  kSetAside = 7,
  // A member of such a group may now be allowed to see the messages that were set aside. The packet
  // id has no meaning.
  kAskAgain = 8,
  // Only a counted session (QueueChoices) sends the next kinds.
  kPubackRefused = 9,  // PUBACK with a reason code of 0x80 or more.
  kTooLarge = 10,      // The message exceeds the client's Maximum Packet Size.
  kDenied = 11,        // The rules do not let the client see the message.
  kFiltered = 12,      // PUBACK of a connector that has left the message out; from level 4 on.
};
struct Ack {
  AckKind kind = AckKind::kPuback;
  mqtt::PacketId packet_id;
  friend bool operator==(const Ack&, const Ack&) = default;
};
struct Acks {
  Owned by;
  std::vector<Ack> acks;
  // PUBACKs count although the session has a newer epoch, until the connection that they came on is
  // fenced. The leader sets this if every replica supports it.
  bool count_until_fenced = false;
  // From feature level 3 on, the command also carries acknowledgements of other sessions.
  struct Other {
    Owned by;
    Ack ack;
    friend bool operator==(const Other&, const Other&) = default;
  };
  std::vector<Other> others = {};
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
  bool cancels = false;  // An operator removes a delayed message, unless it is due.
  friend bool operator==(const WillFire&, const WillFire&) = default;
};

using Destination = std::variant<ShardId, NodeId>;
struct OutboxDone {
  Destination destination;
  LaneSequence sequence;
  bool parks = false;
  std::uint64_t rank = 0;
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
  // Rises from 1 on each connection, because a shard may get a batch twice. 0 means that this batch
  // is sent only once.
  std::uint64_t number = 0;
  std::vector<RetainedPosition> read;  // Progress including this batch; empty means unchanged.
  friend bool operator==(const RetainedBatch&, const RetainedBatch&) = default;
};

// Moves a message from the window of a group's session to a member that has a persistent session
// (P-11).
struct GroupAssign {
  Owned by;  // The group's session.
  mqtt::PacketId packet_id;
  ShardId member_shard;
  std::string client_id;
  std::string filter;  // "$share/…", as the member has subscribed to it.
  friend bool operator==(const GroupAssign&, const GroupAssign&) = default;
};

// An operator ends a session whose client is absent, or drops the start of a queue.
struct Purge {
  Owned by;
  bool ends_session = false;
  QueueSequence before;
  std::uint32_t messages_max = 0;
  friend bool operator==(const Purge&, const Purge&) = default;
};

// Gives a message to one session, if that has room and its `requeued` equals `after`.
struct Requeue {
  SessionNumber session;
  std::uint64_t after = 0;
  std::uint64_t mark = 0;  // The new value of `requeued`. It must differ from `after`.
  std::string message;     // One message record at QoS 1 or 2.
  friend bool operator==(const Requeue&, const Requeue&) = default;
};

// Changes what the shard remembers of a node beyond its attachment (P-1).
struct Enrolment {
  enum class Step : std::uint8_t { kEnrol, kRelease, kForget, kAppoint, kDismiss, kDischarge };
  NodeId node;
  Step step = Step::kEnrol;
  friend bool operator==(const Enrolment&, const Enrolment&) = default;
};

using Command =
    std::variant<Attach, Open, Fenced, Close, Subscribe, Unsubscribe, PublishBatch, Qos2Receive,
                 Qos2Release, Acks, WillSet, WillFire, OutboxDone, OwnerLost, RetainedBatch,
                 GroupAssign, Purge, PublishSlice, AwaitArrival, Enrolment, Requeue, Renew>;

// Returns the message records that a command carries, without wills, or null.
template <class AnyCommand>
[[nodiscard]] auto messages_of(AnyCommand& command)
    -> decltype(&std::get<PublishBatch>(command).messages) {
  if (auto* batch = std::get_if<PublishBatch>(&command)) {
    return &batch->messages;
  }
  if (auto* receive = std::get_if<Qos2Receive>(&command)) {
    return &receive->message;
  }
  if (auto* slice = std::get_if<PublishSlice>(&command)) {
    return &slice->batch.messages;
  }
  if (auto* requeue = std::get_if<Requeue>(&command)) {
    return &requeue->message;
  }
  auto* retained = std::get_if<RetainedBatch>(&command);
  return retained == nullptr ? nullptr : &retained->messages;
}

// The leader's access rules do not let these sessions see this topic.
struct Denial {
  std::string topic;
  std::vector<SessionNumber> sessions;  // In ascending order.
  friend bool operator==(const Denial&, const Denial&) = default;
};

// One entry of the log. An entry without commands only advances the shard's time (P-14).
struct Entry {
  ShardTime time;
  std::vector<Command> commands;
  std::vector<Denial> denials = {};  // Sorted by topic; valid for this entry only.
  std::uint32_t lost_sessions_max = 0;
  bool is_level_4 = false;
  Cutoffs cutoffs = {};
  bool denials_hide_nothing = false;  // A denied message hides no retained one (level 4).
  friend bool operator==(const Entry&, const Entry&) = default;
};

// Verdicts are decisions that the leader writes into entries: denials, a user who can no longer log
// in, and a lower session expiry. Version 0.1.0 ignores them, and would end up with another state.
[[nodiscard]] inline bool has_verdict(const Entry& entry) {
  return !entry.denials.empty() || std::ranges::any_of(entry.commands, [](const Command& command) {
    const auto* open = std::get_if<Open>(&command);
    const auto* attach = std::get_if<Attach>(&command);
    return (open != nullptr && open->gone_user_name) ||
           (attach != nullptr && attach->expiry_seconds_max);
  });
}

}  // namespace godwit::records
