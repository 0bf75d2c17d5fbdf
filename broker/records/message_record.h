// A message as the log and the store hold it: the content of a PUBLISH and the data that a delivery
// needs, without anything that differs from receiver to receiver.
//
//   flags u8       bits 0-1: QoS; 2: retain; 3: has a lifetime; 4: has a publisher; 5: has a
//                  tenant; 6: for the topic's retained message; 7: more flags follow
//   topic size u16, properties size u32, payload size u32
//   [more flags u8   bit 0: has a target; 1: names groups; 2: is only for groups;
//                  3: is a report about its target; 4: has an epoch;
//                  5: the payload is a reference (payload_ref.h); 6: has an itinerary;
//                  7: a third byte of flags follows]
//   [third flags u8  from feature level 4 on; bit 0: has a version; 1: has a stamp; 2: supersedes;
//                  3: was published at QoS 0; 4: is a stub; 5: has a delay; 6: is replayed]
//   [tenant u32] [publisher u64] [lifetime u64, milliseconds] [epoch u64]
//   [target          group u64, its shard u16; sizes of client id and filter, u32 each; both texts]
//   [groups          count u16, ids u64]
//   [itinerary       size u32, bytes (commands/itinerary.h)]
//   [version u64] [stamp: writer u64, number u64] [supersedes: count u8, stamps]
//   [delay           size u32, bytes (commands/delay.h)] [first time u64, milliseconds]
//   topic, properties, payload
//
// Numbers are big-endian. Records can be concatenated, because each record encodes its own size.
// Pure; thread: any.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "base/containers/shared_text.h"
#include "base/encoding/big_endian.h"
#include "base/ids.h"
#include "base/result.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/records/error.h"
#include "broker/records/group_list.h"
#include "broker/records/ids.h"
#include "broker/records/payload_ref.h"

namespace godwit::records {

// Names the member of a shared group that a message of the group is for (P-11).
struct Target {
  std::string_view client_id;
  std::string_view filter;  // The member's subscription, "$share/…".
  // The message goes back to this group if the member cannot take it.
  GroupId group;
  ShardId group_shard;
  friend bool operator==(const Target&, const Target&) = default;
};

// A Stamp names a retained value at QoS 0, which subscribers get before it has a place in its
// shard.
struct Stamp {
  static constexpr std::size_t kBytes = 16;
  std::uint64_t writer = 0;  // It stands for one front of one process.
  std::uint64_t number = 0;  // The writer counts from 1; 0 means no stamp.
  friend bool operator==(const Stamp&, const Stamp&) = default;
};
void append_stamp(Bytes& to, Stamp stamp);
[[nodiscard]] std::vector<Stamp> stamps_in(ByteView bytes);

// The fields are views, valid as long as the bytes that they refer to.
struct MessageRecord {
  TenantId tenant;
  mqtt::TopicName topic;
  // The properties as received, without Topic Alias, Message Expiry Interval and Will Delay
  // Interval.
  mqtt::PropertiesView properties;
  ByteView payload;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  // If true, the record is not for subscribers. It becomes its topic's retained message, or removes
  // the retained message if the payload is empty.
  bool to_retain = false;
  // The keyed hash of the publisher's tenant and client id, for No Local; 0 means no publisher.
  std::uint64_t publisher = 0;
  // The epoch of the publisher's session (P-8) if the order of messages depends on it; otherwise 0.
  Epoch epoch;
  // The remaining Message Expiry Interval, counted from the time of the entry (P-14).
  std::optional<std::chrono::milliseconds> lifetime;
  std::optional<Target> target;  // If set, the message is only for this member.
  // The sessions of these groups also take the message, in whichever shard they are.
  // kMatchingGroups means all matching groups. A matching group that is not named gets the message
  // from its home, or has already had it.
  GroupList groups;
  bool is_for_groups_only = false;
  // The record is not a message, but one shard's report to another about the target
  // (member_report.h).
  bool is_news = false;
  bool is_ref = false;      // `payload` holds a PayloadRef. No front sees such a record.
  ByteView itinerary = {};  // Only a record in a lane to a shard has one.
  // The topic's shard numbers the RETAIN messages whose live copies it sends (P-10); 0 means none.
  std::uint64_t version = 0;
  Stamp stamp = {};
  // These stamps were seen on the topic before this message was published. Their values, and
  // earlier ones of their writers, must not replace it (P-28).
  ByteView supersedes = {};
  // The message was published at QoS 0. `qos` is 1, and only queues that take QoS 0 get it.
  bool was_qos0 = false;
  // `payload` holds only the size and the CRC-32C of a retained payload, u32 each. No log has it.
  bool is_stub = false;
  // The shard keeps such a message, and publishes it later. Only a record in a lane has one.
  ByteView delay = {};
  // A history has got the message at this time, and gives it to a connector again.
  std::optional<ShardTime> first_time = {};

  // Returns whether a shard matches the message against the subscriptions of its sessions.
  [[nodiscard]] bool is_for_subscribers() const {
    return qos != mqtt::Qos::kAtMostOnce && !to_retain && !target && !is_for_groups_only &&
           delay.empty();
  }
  // Returns whether the message has expired on its way (grow_older).
  [[nodiscard]] bool has_expired() const { return is_for_groups_only && groups.empty(); }
};

// Returns whether a subscriber that has got the `live` version must not read the `kept` one (P-10).
[[nodiscard]] constexpr bool hides(std::uint64_t live, std::uint64_t kept) {
  return live == 0 || live >= kept;
}

void append_record(Bytes& to, const MessageRecord& message);
[[nodiscard]] SharedText shared_record(const MessageRecord& message);
// Returns the reference in a valid record, if it has one.
[[nodiscard]] std::optional<PayloadRef> ref_in(ByteView record);
// Appends the references in concatenated records to `refs`.
void add_refs(std::string_view records, PayloadRefs& refs);
// Returns whether any of the concatenated records has an itinerary.
[[nodiscard]] bool has_itineraries(std::string_view records);
// Returns the size that a valid record has with its payload in it.
[[nodiscard]] std::size_t whole_size(ByteView record);
// Takes a record with a reference. Returns the bytes that precede the payload in the whole record.
[[nodiscard]] Bytes head_of_whole(ByteView record);
// Returns the stub of a valid record, or nothing if the payload is too small to be left out.
[[nodiscard]] std::optional<std::string> stub_of(ByteView record, std::size_t payload_bytes_min);
// Returns the size and the checksum of the payload that a stub stands for.
[[nodiscard]] std::pair<std::uint32_t, std::uint32_t> print_of(const MessageRecord& stub);
// Returns the record with `to_retain` set.
[[nodiscard]] std::string to_retain(std::string record);
[[nodiscard]] bool is_to_retain(std::string_view record);
// Takes a record at QoS 0, and returns it in the form for queues.
[[nodiscard]] SharedText for_queues(std::string_view record);
// These functions return the record addressed also to `groups`, or only to `group`.
[[nodiscard]] std::string with_groups(std::string_view record, GroupList groups);
[[nodiscard]] std::string for_group_only(std::string_view record, GroupId group);
// Subtracts `age` from the message's lifetime. Returns false if the message has expired. It then
// has no receiver (it is for groups only and names none), QoS 0 and no payload, but still fills its
// position in a lane.
bool grow_older(MessageRecord& message, std::chrono::milliseconds age);
[[nodiscard]] std::string aged(std::string record, std::chrono::milliseconds age);

// Reads the next record. Topic and properties were checked before they were written.
[[nodiscard]] Result<MessageRecord, RecordError> take_record(BigEndianReader& from);
// Returns the publisher of a record that this node has written or checked.
[[nodiscard]] std::uint64_t publisher_in(std::string_view record);

}  // namespace godwit::records
