// The rows of a data shard's state, as values. Rows that describe a session or a shard are protobuf
// (proto/shard/v1/rows.proto explains the fields). Rows that exist in large numbers are packed by
// hand:
//
//   QueuePage   format u8 = 1, then rows to the end, each: distance from the previous sequence
//               (varint; the first row counts from the sequence in the key), QueuedMessage
//   WindowRow   format u8 = 1, packet id u16, state u8 (bit 7: dup), sent varint, received varint,
//               QueuedMessage
//   QueuedMessage  flags u8 (bits 0-1: QoS, 2: retain, 3: has identifiers, 4: of a group),
//               block varint, item varint, size varint, [count varint, each identifier varint]
//   BodyBlock   format u8 = 1, time u64 (milliseconds), message records to the end
//   BodyCounts  format u8 = 1, a count varint for each item
//   RetainedRow format u8 = 1, time u64, message record
//
// A varint holds seven bits in each byte, lowest first; the highest bit is set if more bytes
// follow. The writer of a row seals its value (storage/seal.h).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/records/commands/command.h"
#include "broker/records/commands/delay.h"
#include "broker/records/message_record.h"

namespace godwit::records {

struct Superseded {
  std::uint64_t topic = 0;
  Stamp last;
  ShardTime since;
  friend bool operator==(const Superseded&, const Superseded&) = default;
};

struct ShardRow {
  ShardTime time;
  SessionNumber last_session;
  BlockNumber last_block;
  WillNumber last_will;
  Epoch last_epoch;
  std::uint64_t applied = 0;       // The index of the newest entry of commands in this state.
  std::uint64_t last_serial = 0;   // See Presence.
  std::uint64_t last_version = 0;  // Of a retained message.
  std::vector<Superseded> superseded = {};
  bool is_level_4 = false;  // Such an entry was applied.
  friend bool operator==(const ShardRow&, const ShardRow&) = default;
};

struct AttachmentRow {
  NodeId node;
  LaneId process;
  // The first message in the shard's lane to this node that is for clean sessions of this process.
  LaneSequence first_message;
  friend bool operator==(const AttachmentRow&, const AttachmentRow&) = default;
};

// Nodes no longer count on a dismissed witness once they know of its dismissal (P-1).
enum class Witnessing : std::uint8_t { kNo, kAppointed, kDismissed };

struct LaneRow {
  LaneSequence last;
  NodeId node;                // The node of the sending process; 0 if a shard sends.
  ShardTime used;             // Time at which the lane was last used.
  std::uint64_t opened = 0;   // The highest Open::number of this process.
  SessionNumber served = {};  // The sessions up to this one have the message after `last`.
  bool is_enrolled = false;   // See Enrolment.
  Witnessing witnessing = Witnessing::kNo;
  LaneSequence last_extended = {};  // The last message whose itinerary was extended.
  friend bool operator==(const LaneRow&, const LaneRow&) = default;
};

// The will of a connection that is still open.
struct WillRow {
  WillNumber number;
  Will will;
  friend bool operator==(const WillRow&, const WillRow&) = default;
};

// The will of a connection that has ended. It is to be published at `due`.
struct DueWillRow {
  SessionNumber session;
  std::string message;
  ShardTime due;
  std::string client_id;  // The client that the will belongs to.
  std::string user_name;  // The user as whom the will is published.
  TenantId tenant;
  // Number of destinations that the published will has yet to reach; its message is then in the
  // outbox. 0 means that the will is not published yet.
  std::uint32_t places = 0;
  bool by_password = false;  // No certificate has proven the user name.
  access::Grant grant = {};  // The will is judged under the grant of its connection.
  std::optional<ShardId> receipt_from = {};  // The will waits for the shard of its topic (P-24).
  Delayed delayed = Delayed::kNo;
  friend bool operator==(const DueWillRow&, const DueWillRow&) = default;
};

// A connection that has client events. The shard reports its end if its node cannot.
struct Presence {
  std::uint64_t serial = 0;  // It orders the connections of a client id; 0 means no events.
  std::string address;
  friend bool operator==(const Presence&, const Presence&) = default;
};

struct Former {
  Epoch epoch;
  Attachment attachment;
  ConnectionNumber connection;
  std::optional<WillRow> will;  // Published unless the client had disconnected normally.
  Presence presence = {};
  std::string user_name = {};  // It is set only with `presence`.
  access::Grant grant = {};    // It is set only with `will`.
  friend bool operator==(const Former&, const Former&) = default;
};

// A topic on which a message with RETAIN was published while retained messages are being read for
// the session. The topic's older retained message is then not sent.
struct LiveTopic {
  std::uint64_t hash = 0;
  QueueSequence sequence;
  std::uint64_t version = 0;
  friend bool operator==(const LiveTopic&, const LiveTopic&) = default;
};

// The messages in a member's queue that have come straight (P-11).
struct StraightRow {
  ShardTime due;  // None of them has to go back before this time.
  std::uint32_t queued = 0;
  bool is_full = false;  // The member's groups have been told to skip it.
  friend bool operator==(const StraightRow&, const StraightRow&) = default;
};

// A history is a session that keeps its queue, and delivers nothing (docs/internals/history.md).
struct HistoryRow {
  ShardTime oldest;
  ShardTime trimmed;
  ShardTime restored;              // A restore or an accepted loss may have taken earlier messages.
  std::uint32_t keep_seconds = 0;  // It is 0 for other sessions.
  std::uint32_t indexed_from = 0;
  std::uint32_t indexed_until = 0;
  friend bool operator==(const HistoryRow&, const HistoryRow&) = default;
};

struct SessionRow {
  TenantId tenant;
  std::string client_id;
  std::string user_name;
  std::uint64_t client_hash = 0;
  Epoch epoch;
  Attachment attachment;  // 0 means that no client is connected.
  ConnectionNumber connection;
  std::vector<Former> formers;
  std::uint32_t expiry_interval_seconds = 0;
  // Set while no client is connected, unless the session never expires.
  std::optional<ShardTime> expires;
  std::uint16_t receive_maximum = 0;
  std::uint32_t queue_messages_max = 0;
  std::uint64_t queue_bytes_max = 0;
  std::optional<WillRow> will;
  QueueSequence next_sequence{1};
  QueueSequence head_page{1};      // The queue's first page does not begin before this sequence.
  QueueSequence head_sequence{1};  // Rows before this sequence have left the queue.
  std::uint32_t queued_messages = 0;
  std::uint64_t queued_bytes = 0;
  mqtt::PacketId last_packet_id;
  std::uint64_t last_received = 0;  // See WindowRow.
  std::uint64_t dropped_messages = 0;
  bool ended = false;
  bool session_present = false;
  // The queue was full. Shared groups give the session no messages until the queue is empty.
  bool is_crowded = false;
  // The session ends with its first connection, and its routes say so (P-31).
  bool has_clean_routes = false;
  std::vector<LiveTopic> live_topics;
  std::uint64_t retained_taken = 0;  // The last RetainedBatch::number on this connection.
  // Messages that a shared group has set aside before this sequence are to be offered again. A
  // further part of a group has asked the first part about its messages before this sequence.
  QueueSequence asked_before;
  std::optional<bool> by_certificate = {};
  bool is_name_ignored = false;
  bool is_counted = false;
  bool refuses = false;
  bool dead_letters = false;
  bool is_full = false;
  bool is_stalled = false;
  QueuedQos0 queued_qos0 = QueuedQos0::kNone;
  // The part of a connector takes only its own topics. That of a group only shares its limits.
  mqtt::Part part = {};
  std::uint8_t least_parts = 0;  // No member that the group ever had was in fewer; 0: not known.
  std::optional<ShardTime> absent_since = {};  // Set if the session never expires.
  Presence presence = {};
  std::uint64_t dead_lettered = 0;
  std::uint64_t dropped = 0;
  std::uint64_t rejected = 0;
  std::uint64_t requeued = 0;
  std::uint64_t filtered = 0;
  std::uint64_t qos0_taken = 0;
  std::uint64_t qos0_dropped = 0;
  Login login = {};
  StraightRow straight = {};
  HistoryRow history = {};
  friend bool operator==(const SessionRow&, const SessionRow&) = default;
};

// A member of a shared group in a cluster, as the group's shard stores it.
struct MemberRow {
  ShardId shard;  // The shard of the member's session.
  std::string filter;
  bool connected = false;
  std::uint16_t window = 0;  // Number of messages that the member takes at a time.
  std::uint32_t given = 0;   // Number of messages that the member has not finished.
  QueueSequence turn;        // Position in the group's queue when the member last got a message.
  mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin;
  std::uint32_t queue_messages_max = 0;  // 0 means that the limit is not known.
  std::uint64_t queue_bytes_max = 0;
  std::uint8_t parts = 1;  // The member is in so many parts of the group.
  bool refuses = false;    // It asks that the group's full queue refuses.
  friend bool operator==(const MemberRow&, const MemberRow&) = default;
};

struct OutboxRow {
  std::string message;
  SessionNumber session;  // With `packet_id`, the message's QoS 2 exchange; 0 if there is none.
  mqtt::PacketId packet_id;
  ShardTime time;                      // The message's lifetime counts from this time.
  WillNumber will;                     // The will that the message comes from; 0 if there is none.
  std::optional<ShardId> origin = {};  // That exchange or will is in this other shard (P-24).
  bool is_parked = false;  // It has counted as arrived, and names no exchange or will (P-30).
  std::uint64_t rank = 0;  // That of its parking.
  friend bool operator==(const OutboxRow&, const OutboxRow&) = default;
};

// A received QoS 2 publish that is not released yet, or has not reached all its destinations.
struct Qos2Row {
  std::uint32_t waiting = 0;
  bool released = false;
  friend bool operator==(const Qos2Row&, const Qos2Row&) = default;
};

// A message for one session: a reference to its body, and what differs from receiver to receiver.
struct QueuedMessage {
  BodyRef body;
  std::uint32_t size_bytes = 0;  // Size that counts against the queue's limit.
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  bool of_group = false;  // The message comes from the shared group in its record.
  // These are Subscription Identifiers, and in a history the terms of the topic.
  std::vector<std::uint32_t> identifiers;
  friend bool operator==(const QueuedMessage&, const QueuedMessage&) = default;
};

struct QueueRow {
  QueueSequence sequence;
  QueuedMessage message;
  friend bool operator==(const QueueRow&, const QueueRow&) = default;
};
// A page holds rows of one session in order of sequence. The key holds the first sequence.
using QueuePage = std::vector<QueueRow>;

enum class WindowState : std::uint8_t { kAwaitPuback = 1, kAwaitPubrec = 2, kAwaitPubcomp = 3 };

// A message that is in flight to the client (P-4).
struct WindowRow {
  mqtt::PacketId packet_id;
  WindowState state = WindowState::kAwaitPuback;
  // The epoch in which the PUBLISH was last sent. The message counts against the Receive Maximum in
  // that epoch.
  Epoch sent;
  bool dup = false;  // The PUBLISH was last sent as a repeat.
  // The position of this message's PUBREC among the session's PUBRECs, from 1; 0 means that none
  // has come. PUBRELs are resent in this order (MQTT-4.6.0-4).
  std::uint64_t received = 0;
  // The message has no body once PUBREC has come, because it is never sent again.
  QueuedMessage message;
  friend bool operator==(const WindowRow&, const WindowRow&) = default;
};

}  // namespace godwit::records
