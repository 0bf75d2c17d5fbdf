// The rows of a data shard's state, as values. What there is one of a session or a shard is
// protobuf (proto/shard/v1/rows.proto, where fields are explained); what comes in large
// numbers is packed by hand:
//
//   QueuePage   format u8 = 1, then rows to the end, each: sequence behind the one before it
//               (varint; the first behind the sequence in the key), QueuedMessage
//   WindowRow   format u8 = 1, packet id u16, state u8 (bit 7: dup), sent varint, received varint,
//               QueuedMessage
//   QueuedMessage  flags u8 (bits 0-1: QoS, 2: retain, 3: has identifiers, 4: of a group),
//               block varint, item varint, size varint, [count varint, so many identifiers varint]
//   BodyBlock   format u8 = 1, time u64 (milliseconds), message records to the end
//   BodyCounts  format u8 = 1, a count varint for each item
//   RetainedRow format u8 = 1, time u64, message record
//
// A varint has seven bits a byte, the lowest first, and the highest bit while more follow. Every
// value is sealed (storage/seal.h) by whoever writes it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/records/command.h"

namespace godwit::records {

struct ShardRow {
  ShardTime time;
  SessionNumber last_session;
  BlockNumber last_block;
  WillNumber last_will;
  Epoch last_epoch;
  std::uint64_t applied = 0;  // The index of the newest entry of commands in this state.
  friend bool operator==(const ShardRow&, const ShardRow&) = default;
};

struct AttachmentRow {
  NodeId node;
  LaneId process;
  // Of the shard's lane to this node, the first that is for clean sessions of this process.
  LaneSequence first_message;
  friend bool operator==(const AttachmentRow&, const AttachmentRow&) = default;
};

struct LaneRow {
  LaneSequence last;
  NodeId node;               // Whose process it is; 0: a shard's.
  ShardTime used;            // When something came by it last.
  std::uint64_t opened = 0;  // The highest Open::number of this process.
  friend bool operator==(const LaneRow&, const LaneRow&) = default;
};

// Of a connection that lasts.
struct WillRow {
  WillNumber number;
  Will will;
  friend bool operator==(const WillRow&, const WillRow&) = default;
};

// Of a connection that has ended: to be published at `due`.
struct DueWillRow {
  SessionNumber session;
  std::string message;
  ShardTime due;
  std::string client_id;  // Whose it is,
  std::string user_name;  // and as whom it is published.
  TenantId tenant;
  // Published, and on its way to so many places; its message is there. 0: not yet.
  std::uint32_t places = 0;
  friend bool operator==(const DueWillRow&, const DueWillRow&) = default;
};

struct Former {
  Epoch epoch;
  Attachment attachment;
  ConnectionNumber connection;
  std::optional<WillRow> will;  // Published unless its client had said goodbye.
  friend bool operator==(const Former&, const Former&) = default;
};

// A topic whose message was queued with RETAIN while retained ones are read for a session.
struct LiveTopic {
  std::uint64_t hash = 0;
  QueueSequence sequence;
  friend bool operator==(const LiveTopic&, const LiveTopic&) = default;
};

struct SessionRow {
  TenantId tenant;
  std::string client_id;
  std::string user_name;
  std::uint64_t client_hash = 0;
  Epoch epoch;
  Attachment attachment;  // 0: nobody is connected.
  ConnectionNumber connection;
  std::vector<Former> formers;
  std::uint32_t expiry_interval_seconds = 0;
  std::optional<ShardTime> expires;  // Set while nobody is connected, unless it never does.
  std::uint16_t receive_maximum = 0;
  std::uint32_t queue_messages_max = 0;
  std::uint64_t queue_bytes_max = 0;
  std::optional<WillRow> will;
  QueueSequence next_sequence{1};
  QueueSequence head_page{1};      // The first page of the queue is not before it,
  QueueSequence head_sequence{1};  // and rows before this have left it.
  std::uint32_t queued_messages = 0;
  std::uint64_t queued_bytes = 0;
  mqtt::PacketId last_packet_id;
  std::uint64_t last_received = 0;  // See WindowRow.
  std::uint64_t dropped_messages = 0;
  bool ended = false;
  bool session_present = false;
  // Its queue was full: until that is empty, shared groups give it nothing.
  bool is_crowded = false;
  std::vector<LiveTopic> live_topics;
  std::uint64_t retained_taken = 0;  // The RetainedBatch::number that came last on this connection.
  // Of what waits aside for a shared group: what is before this place is to be offered again.
  QueueSequence asked_before;
  std::optional<bool> by_certificate = {};
  std::optional<ShardTime> absent_since = {};  // It is set instead of `expires`.
  friend bool operator==(const SessionRow&, const SessionRow&) = default;
};

// A member of a shared group of several nodes, in the group's shard.
struct MemberRow {
  ShardId shard;  // Of its session.
  std::string filter;
  bool connected = false;
  std::uint16_t window = 0;  // So many messages it takes at a time,
  std::uint32_t given = 0;   // and so many it has not finished.
  QueueSequence turn;        // When it was given one last: a place in the group's queue.
  mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin;
  friend bool operator==(const MemberRow&, const MemberRow&) = default;
};

struct OutboxRow {
  std::string message;
  SessionNumber session;  // Of a QoS 2 exchange,
  mqtt::PacketId packet_id;
  ShardTime time;   // From which the message's lifetime counts.
  WillNumber will;  // or of a will. 0: of neither.
  friend bool operator==(const OutboxRow&, const OutboxRow&) = default;
};

// A QoS 2 publish that was received and not released, or whose destinations do not all have it.
struct Qos2Row {
  std::uint32_t waiting = 0;
  bool released = false;
  friend bool operator==(const Qos2Row&, const Qos2Row&) = default;
};

// A message for one session: a reference to its body, and what differs from receiver to receiver.
struct QueuedMessage {
  BodyRef body;
  std::uint32_t size_bytes = 0;  // What it costs the queue.
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  bool of_group = false;                   // A shared group has given it; its record says which.
  std::vector<std::uint32_t> identifiers;  // Subscription Identifiers.
  friend bool operator==(const QueuedMessage&, const QueuedMessage&) = default;
};

struct QueueRow {
  QueueSequence sequence;
  QueuedMessage message;
  friend bool operator==(const QueueRow&, const QueueRow&) = default;
};
// Rows of one session in the order of their sequences, the first of which is in the key.
using QueuePage = std::vector<QueueRow>;

enum class WindowState : std::uint8_t { kAwaitPuback = 1, kAwaitPubrec = 2, kAwaitPubcomp = 3 };

// In flight (P-4).
struct WindowRow {
  mqtt::PacketId packet_id;
  WindowState state = WindowState::kAwaitPuback;
  // The ownership under which the PUBLISH was sent last, and counts against the Receive Maximum.
  Epoch sent;
  bool dup = false;  // As a repeat.
  // The place of its PUBREC among those of the session, from 1; 0: none has come. PUBRELs are
  // repeated in this order (MQTT-4.6.0-4).
  std::uint64_t received = 0;
  // Without a body once PUBREC has come: it is never sent again.
  QueuedMessage message;
  friend bool operator==(const WindowRow&, const WindowRow&) = default;
};

}  // namespace godwit::records
