// The keys of a data shard's rows. All keys of a shard's state begin with the shard's number and
// the generation of that state. So a snapshot is a scan of prefixes, and a new state can be written
// beside the old one (P-15).
//
//   shard u16, generation u32, then in table
//   shard     'c'                                         → ShardRow
//             'a' attachment u64                          → AttachmentRow
//             'e' attachment u64                          → AttachmentRow: ended, but has sessions
//             'l' lane, 16 bytes                          → LaneRow
//             'd' destination                             → LaneRow: the last sequence sent to it
//             'o' destination, sequence u64               → OutboxRow
//             'u' node u64, shard u16                     → Cutoff
//             'v' will u64                                → DueWillRow
//   session   's' session u64                             → SessionRow
//             'f' session u64, filter                     → SubscriptionRow
//             'm' session u64, client id                  → MemberRow
//   queue     'q' session u64, first sequence u64         → QueuePage
//             'w' session u64, sequence u64               → WindowRow
//             'i' session u64, packet id u16              → Qos2Row
//             'x' session u64, bucket u8, segment u32     → a row of the index of a history
//   message   'b' block u64                               → BodyBlock
//             'n' block u64                               → BodyCounts
//             'p' initial of a table, key without prefix  → PayloadRef of the message in that row
//   retained  tenant u32, topic                           → RetainedRow
//
// A destination is kind u8 (1: shard, 2: node), id u64. Numbers are big-endian.
// Pure; thread: any.
#pragma once

#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/types/types.h"
#include "broker/records/commands/command.h"

namespace godwit::records {

// Makes the keys of one generation of a shard's state. It is a cheap value type.
class Keys {
 public:
  static constexpr char kPayloadUse = 'p';

  Keys(ShardId shard, std::uint32_t generation);

  // Returns the prefix of all keys of this state, in each of the tables above.
  [[nodiscard]] const Bytes& prefix() const { return prefix_; }

  [[nodiscard]] Bytes counters() const;
  [[nodiscard]] Bytes attachments() const;
  [[nodiscard]] Bytes attachment(Attachment attachment) const;
  [[nodiscard]] Bytes lost_attachments() const;
  [[nodiscard]] Bytes lost_attachment(Attachment attachment) const;
  [[nodiscard]] Bytes lanes() const;
  [[nodiscard]] Bytes lane(const LaneId& lane) const;
  [[nodiscard]] Bytes cutoffs() const { return of('u'); }
  [[nodiscard]] Bytes cutoff(NodeId node, ShardId shard) const;
  [[nodiscard]] Bytes destinations() const;
  [[nodiscard]] Bytes destination(const Destination& destination) const;
  [[nodiscard]] Bytes outbox() const;
  [[nodiscard]] Bytes outbox(const Destination& destination, LaneSequence sequence) const;
  [[nodiscard]] Bytes due_wills() const;
  [[nodiscard]] Bytes due_will(WillNumber will) const;
  [[nodiscard]] Bytes sessions() const;
  [[nodiscard]] Bytes session(SessionNumber session) const;
  [[nodiscard]] Bytes all_subscriptions() const;
  [[nodiscard]] Bytes subscriptions(SessionNumber session) const;
  [[nodiscard]] Bytes subscription(SessionNumber session, std::string_view filter) const;
  [[nodiscard]] Bytes all_members() const;
  [[nodiscard]] Bytes member(SessionNumber group, std::string_view client_id) const;
  [[nodiscard]] Bytes pages(SessionNumber session) const;
  [[nodiscard]] Bytes page(SessionNumber session, QueueSequence first) const;
  [[nodiscard]] Bytes index(SessionNumber history, std::uint8_t bucket,
                            std::uint32_t segment) const;
  [[nodiscard]] Bytes all_windows() const;
  [[nodiscard]] Bytes window(SessionNumber session) const;
  [[nodiscard]] Bytes window(SessionNumber session, QueueSequence sequence) const;
  [[nodiscard]] Bytes all_received_qos2() const;
  [[nodiscard]] Bytes received_qos2(SessionNumber session) const;
  [[nodiscard]] Bytes received_qos2(SessionNumber session, mqtt::PacketId packet_id) const;
  [[nodiscard]] Bytes bodies(BlockNumber block) const;
  [[nodiscard]] Bytes counts(BlockNumber block) const;
  [[nodiscard]] Bytes payload_uses() const { return of(kPayloadUse); }
  [[nodiscard]] Bytes retained(TenantId tenant, std::string_view topic) const;

 private:
  [[nodiscard]] Bytes of(char type) const;
  [[nodiscard]] Bytes of(char type, std::uint64_t number) const;

  Bytes prefix_;
};

// --- parsers of keys; each takes a whole key of the matching kind --------------------------------

// A malformed key fails a CHECK, because this code wrote the rows and their seals cover the keys.
[[nodiscard]] Attachment attachment_of(ByteView key);
[[nodiscard]] LaneId lane_of(ByteView key);
[[nodiscard]] Destination destination_of(ByteView key);
[[nodiscard]] LaneSequence outbox_sequence_of(ByteView key);
[[nodiscard]] WillNumber will_of(ByteView key);
// Accepts every kind of key that begins with a session number.
[[nodiscard]] SessionNumber session_of(ByteView key);
[[nodiscard]] std::string_view filter_of(ByteView key);
[[nodiscard]] std::string_view member_of(ByteView key);
[[nodiscard]] QueueSequence sequence_of(ByteView key);
[[nodiscard]] mqtt::PacketId packet_id_of(ByteView key);
[[nodiscard]] TenantId tenant_of(ByteView key);
[[nodiscard]] std::string_view topic_of(ByteView key);

}  // namespace godwit::records
