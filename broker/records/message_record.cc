#include "broker/records/message_record.h"

#include <utility>

#include "base/check.h"
#include "base/encoding/crc32c.h"

namespace godwit::records {
namespace {

constexpr std::uint64_t kQosMask = 0x03;
constexpr std::uint64_t kRecordRetain = 0x04;
constexpr std::uint64_t kHasLifetime = 0x08;
constexpr std::uint64_t kHasPublisher = 0x10;
constexpr std::uint64_t kHasTenant = 0x20;
constexpr std::uint64_t kToRetain = 0x40;
constexpr std::uint64_t kHasMore = 0x80;
// These flags belong to the second flags byte.
constexpr std::uint64_t kHasTarget = 0x01;
constexpr std::uint64_t kNamesGroups = 0x02;
constexpr std::uint64_t kGroupsOnly = 0x04;
constexpr std::uint64_t kIsNews = 0x08;
constexpr std::uint64_t kHasEpoch = 0x10;
constexpr std::uint64_t kIsRef = 0x20;
constexpr std::uint64_t kHasItinerary = 0x40;
constexpr std::uint64_t kHasThird = 0x80;
// These flags belong to the third flags byte.
constexpr std::uint64_t kHasVersion = 0x01;
constexpr std::uint64_t kHasStamp = 0x02;
constexpr std::uint64_t kSupersedes = 0x04;
constexpr std::uint64_t kWasQos0 = 0x08;
constexpr std::uint64_t kIsStub = 0x10;
constexpr std::uint64_t kHasDelay = 0x20;
constexpr std::uint64_t kHasFirstTime = 0x40;
constexpr std::uint64_t kKnownFlags = 0x7F;

std::uint64_t third_flags_of(const MessageRecord& message) {
  return (message.version != 0 ? kHasVersion : 0) | (message.stamp.number != 0 ? kHasStamp : 0) |
         (message.supersedes.empty() ? 0 : kSupersedes) | (message.was_qos0 ? kWasQos0 : 0) |
         (message.is_stub ? kIsStub : 0) | (message.delay.empty() ? 0 : kHasDelay) |
         (message.first_time ? kHasFirstTime : 0);
}

std::uint64_t more_flags_of(const MessageRecord& message) {
  return (message.target ? kHasTarget : 0) | (message.groups.empty() ? 0 : kNamesGroups) |
         (message.is_for_groups_only ? kGroupsOnly : 0) | (message.is_news ? kIsNews : 0) |
         (message.epoch != Epoch() ? kHasEpoch : 0) | (message.is_ref ? kIsRef : 0) |
         (message.itinerary.empty() ? 0 : kHasItinerary) |
         (third_flags_of(message) != 0 ? kHasThird : 0);
}

std::uint64_t flags_of(const MessageRecord& message) {
  return static_cast<std::uint64_t>(message.qos) | (message.retain ? kRecordRetain : 0) |
         (message.lifetime ? kHasLifetime : 0) | (message.publisher != 0 ? kHasPublisher : 0) |
         (message.tenant != TenantId(0) ? kHasTenant : 0) | (message.to_retain ? kToRetain : 0) |
         (more_flags_of(message) != 0 ? kHasMore : 0);
}

// A record is first measured and then written, so that it needs one allocation.
struct RecordMeasurer {
  std::size_t size = 0;
  void number(std::uint64_t /*value*/, std::size_t bytes) { size += bytes; }
  void run(ByteView bytes) { size += bytes.size(); }
};

struct RecordFiller {
  std::byte* at;
  void number(std::uint64_t value, std::size_t bytes) {
    std::byte* const first = std::exchange(at, at + bytes);
#pragma GCC unroll 8
    for (std::size_t place = 0; place < bytes; ++place) {
      first[place] = static_cast<std::byte>(value >> (8 * (bytes - 1 - place)));
    }
  }
  void run(ByteView bytes) { at = std::copy(bytes.begin(), bytes.end(), at); }
};

void put_target(auto& to, const Target& target) {
  to.number(target.group.value(), 8);
  to.number(target.group_shard.value(), 2);
  to.number(target.client_id.size(), 4);
  to.number(target.filter.size(), 4);
  to.run(as_bytes(target.client_id));
  to.run(as_bytes(target.filter));
}

void put_third(auto& to, const MessageRecord& message) {
  if (message.version != 0) {
    to.number(message.version, 8);
  }
  if (message.stamp.number != 0) {
    to.number(message.stamp.writer, 8);
    to.number(message.stamp.number, 8);
  }
  if (!message.supersedes.empty()) {
    to.number(message.supersedes.size() / Stamp::kBytes, 1);
    to.run(message.supersedes);
  }
  if (!message.delay.empty()) {
    to.number(message.delay.size(), 4);
    to.run(message.delay);
  }
  if (message.first_time) {
    to.number(to_milliseconds(*message.first_time), 8);
  }
}

void take_third(BigEndianReader& from, std::uint64_t flags, MessageRecord& message) {
  message.was_qos0 = (flags & kWasQos0) != 0;
  message.is_stub = (flags & kIsStub) != 0;
  if ((flags & kHasVersion) != 0) {
    message.version = from.number(8);
  }
  if ((flags & kHasStamp) != 0) {
    message.stamp = {from.number(8), from.number(8)};
  }
  if ((flags & kSupersedes) != 0) {
    message.supersedes = from.run(from.number(1) * Stamp::kBytes);
  }
  if ((flags & kHasDelay) != 0) {
    message.delay = from.run(from.number(4));
  }
  if ((flags & kHasFirstTime) != 0) {
    message.first_time = from_milliseconds(from.number(8));
  }
}

void put_record(auto& to, const MessageRecord& message) {
  const std::string_view topic = message.topic.text();
  const ByteView properties = message.properties.raw();
  CHECK(topic.size() <= UINT16_MAX && properties.size() <= UINT32_MAX &&
        message.payload.size() <= UINT32_MAX && message.groups.size() <= UINT16_MAX);
  const std::uint64_t more = more_flags_of(message);
  to.number(flags_of(message), 1);
  to.number(topic.size(), 2);
  to.number(properties.size(), 4);
  to.number(message.payload.size(), 4);
  if (more != 0) {
    to.number(more, 1);
  }
  if ((more & kHasThird) != 0) {
    to.number(third_flags_of(message), 1);
  }
  if (message.tenant != TenantId(0)) {
    to.number(message.tenant.value(), 4);
  }
  if (message.publisher != 0) {
    to.number(message.publisher, 8);
  }
  if (message.lifetime) {
    to.number(static_cast<std::uint64_t>(message.lifetime->count()), 8);
  }
  if (message.epoch != Epoch()) {
    to.number(message.epoch.value(), 8);
  }
  if (message.target) {
    put_target(to, *message.target);
  }
  if (!message.groups.empty()) {
    to.number(message.groups.size(), 2);
    to.run(message.groups.bytes());
  }
  if (!message.itinerary.empty()) {
    to.number(message.itinerary.size(), 4);
    to.run(message.itinerary);
  }
  if ((more & kHasThird) != 0) {
    put_third(to, message);
  }
  to.run(as_bytes(topic));
  to.run(properties);
  to.run(message.payload);
}

std::size_t record_size(const MessageRecord& message) {
  RecordMeasurer measurer;
  put_record(measurer, message);
  return measurer.size;
}

// Skips the next record without decoding it, unless it has the second byte of flags.
bool skip_plain_record(BigEndianReader& from) {
  BigEndianReader reader = from;
  const std::uint64_t flags = reader.number(1);
  if ((flags & kHasMore) != 0) {
    return false;
  }
  std::size_t size = reader.number(2);
  size += reader.number(4);
  size += reader.number(4);
  size += ((flags & kHasTenant) != 0 ? 4U : 0U) + ((flags & kHasPublisher) != 0 ? 8U : 0U) +
          ((flags & kHasLifetime) != 0 ? 8U : 0U);
  static_cast<void>(reader.run(size));
  from = reader;
  return true;
}

Target take_target(BigEndianReader& from) {
  Target target;
  target.group = GroupId(from.number(8));
  target.group_shard = ShardId(static_cast<std::uint16_t>(from.number(2)));
  const std::size_t client_id_size = from.number(4);
  const std::size_t filter_size = from.number(4);
  target.client_id = as_text(from.run(client_id_size));
  target.filter = as_text(from.run(filter_size));
  return target;
}

std::string name_groups(std::string_view record, GroupList groups, bool is_for_them_only) {
  BigEndianReader reader(as_bytes(record));
  MessageRecord message = take_record(reader).value();
  message.groups = groups;
  message.is_for_groups_only = is_for_them_only;
  Bytes changed;
  append_record(changed, message);
  return std::string(as_text(changed));
}

}  // namespace

void append_record(Bytes& to, const MessageRecord& message) {
  const std::size_t before = to.size();
  to.resize(before + record_size(message));
  RecordFiller filler{to.data() + before};
  put_record(filler, message);
}

SharedText shared_record(const MessageRecord& message) {
  return {record_size(message), [&](char* to) {
            RecordFiller filler{reinterpret_cast<std::byte*>(to)};
            put_record(filler, message);
          }};
}

std::optional<PayloadRef> ref_in(ByteView record) {
  constexpr std::size_t kMoreFlagsAt = 11;
  const bool is_ref = record.size() > kMoreFlagsAt + PayloadRef::kBytes &&
                      (std::to_integer<std::uint64_t>(record[0]) & kHasMore) != 0 &&
                      (std::to_integer<std::uint64_t>(record[kMoreFlagsAt]) & kIsRef) != 0;
  return is_ref ? read_ref(record.last(PayloadRef::kBytes)) : std::nullopt;
}

void add_refs(std::string_view records, PayloadRefs& refs) {
  BigEndianReader reader(as_bytes(records));
  while (reader.left() > 0) {
    if (skip_plain_record(reader)) {
      continue;
    }
    const auto message = take_record(reader);
    if (!message) {
      return;
    }
    if (message->is_ref) {
      refs.push_back(*read_ref(message->payload));
    }
  }
}

bool has_itineraries(std::string_view records) {
  for (BigEndianReader reader(as_bytes(records)); reader.left() > 0;) {
    if (!skip_plain_record(reader) && !take_record(reader).value().itinerary.empty()) {
      return true;
    }
  }
  return false;
}

void append_stamp(Bytes& to, Stamp stamp) {
  put_big_endian(to, stamp.writer, 8);
  put_big_endian(to, stamp.number, 8);
}

std::vector<Stamp> stamps_in(ByteView bytes) {
  std::vector<Stamp> stamps;
  for (BigEndianReader reader(bytes); reader.left() >= Stamp::kBytes;) {
    stamps.push_back({reader.number(8), reader.number(8)});
  }
  return stamps;
}

Bytes head_of_whole(ByteView record) {
  constexpr std::size_t kPayloadSizeAt = 7;
  BigEndianReader reader(record);
  MessageRecord message = take_record(reader).value();
  const PayloadRef ref = read_ref(std::exchange(message.payload, {})).value();
  message.is_ref = false;
  Bytes head;
  append_record(head, message);
  RecordFiller{head.data() + kPayloadSizeAt}.number(ref.size, 4);
  return head;
}

std::size_t whole_size(ByteView record) {
  const auto ref = ref_in(record);
  return ref ? record.size() - PayloadRef::kBytes + ref->size : record.size();
}

std::string to_retain(std::string record) {
  record.at(0) = static_cast<char>(static_cast<unsigned char>(record[0]) | kToRetain);
  return record;
}

bool is_to_retain(std::string_view record) {
  return (static_cast<unsigned char>(record.at(0)) & kToRetain) != 0;
}

std::optional<std::string> stub_of(ByteView record, std::size_t payload_bytes_min) {
  BigEndianReader reader(record);
  MessageRecord message = take_record(reader).value();
  const auto ref = ref_in(record);
  // The broker's own records are in the memory of every node.
  if (message.tenant == kOwnTenant || (!ref && message.payload.size() < payload_bytes_min)) {
    return std::nullopt;
  }
  Bytes print;
  put_big_endian(print, ref ? ref->size : message.payload.size(), 4);
  put_big_endian(print, ref ? ref->checksum : crc32c(message.payload), 4);
  message.payload = print;
  message.is_ref = false;
  message.is_stub = true;
  return std::string(shared_record(message).view());
}

std::pair<std::uint32_t, std::uint32_t> print_of(const MessageRecord& stub) {
  BigEndianReader reader(stub.payload);
  const auto size = static_cast<std::uint32_t>(reader.number(4));
  return {size, static_cast<std::uint32_t>(reader.number(4))};
}

SharedText for_queues(std::string_view record) {
  BigEndianReader reader(as_bytes(record));
  MessageRecord message = take_record(reader).value();
  message.qos = mqtt::Qos::kAtLeastOnce;
  message.was_qos0 = true;
  return shared_record(message);
}

std::string with_groups(std::string_view record, GroupList groups) {
  return name_groups(record, groups, false);
}

std::string for_group_only(std::string_view record, GroupId group) {
  Bytes list;
  add_group(list, group);
  return name_groups(record, GroupList(list), true);
}

bool grow_older(MessageRecord& message, std::chrono::milliseconds age) {
  if (!message.lifetime) {
    return true;
  }
  if (age <= *message.lifetime) {
    *message.lifetime -= age;
    return true;
  }
  message.lifetime.reset();
  message.qos = mqtt::Qos::kAtMostOnce;
  message.payload = {};
  message.is_ref = false;
  message.groups = {};
  message.is_for_groups_only = true;
  return false;
}

std::string aged(std::string record, std::chrono::milliseconds age) {
  if ((static_cast<unsigned char>(record.at(0)) & kHasLifetime) == 0) {
    return record;
  }
  BigEndianReader reader(as_bytes(record));
  MessageRecord message = take_record(reader).value();
  grow_older(message, age);
  Bytes older;
  append_record(older, message);
  return std::string(as_text(older));
}

Result<MessageRecord, RecordError> take_record(BigEndianReader& from) {
  MessageRecord message;
  const std::uint64_t flags = from.number(1);
  const std::size_t topic_size = from.number(2);
  const std::size_t properties_size = from.number(4);
  const std::size_t payload_size = from.number(4);
  const std::uint64_t more = (flags & kHasMore) != 0 ? from.number(1) : 0;
  const std::uint64_t third = (more & kHasThird) != 0 ? from.number(1) : 0;
  if ((flags & kQosMask) > 2 || (third & ~kKnownFlags) != 0) {
    return fail(RecordError::kMalformed);
  }
  message.qos = static_cast<mqtt::Qos>(flags & kQosMask);
  message.retain = (flags & kRecordRetain) != 0;
  message.to_retain = (flags & kToRetain) != 0;
  if ((flags & kHasTenant) != 0) {
    message.tenant = TenantId(static_cast<std::uint32_t>(from.number(4)));
  }
  if ((flags & kHasPublisher) != 0) {
    message.publisher = from.number(8);
  }
  if ((flags & kHasLifetime) != 0) {
    const std::uint64_t lifetime = from.number(8);
    if (lifetime > INT64_MAX) {
      return fail(RecordError::kMalformed);
    }
    message.lifetime = std::chrono::milliseconds(static_cast<std::int64_t>(lifetime));
  }
  if ((more & kHasEpoch) != 0) {
    message.epoch = Epoch(from.number(8));
  }
  if ((more & kHasTarget) != 0) {
    message.target = take_target(from);
  }
  if ((more & kNamesGroups) != 0) {
    const std::size_t count = from.number(2);
    message.groups = GroupList(from.run(count * 8));
  }
  if ((more & kHasItinerary) != 0) {
    message.itinerary = from.run(from.number(4));
  }
  take_third(from, third, message);
  message.is_for_groups_only = (more & kGroupsOnly) != 0;
  message.is_news = (more & kIsNews) != 0;
  if (message.is_news && !message.target) {
    return fail(RecordError::kMalformed);
  }
  message.topic = mqtt::TopicName::from_checked(as_text(from.run(topic_size)));
  message.properties = mqtt::PropertiesView::from_checked(from.run(properties_size));
  message.payload = from.run(payload_size);
  if (!from.ok()) {
    return fail(RecordError::kTruncated);
  }
  message.is_ref = (more & kIsRef) != 0;
  if (message.is_ref && (message.is_news || !read_ref(message.payload))) {
    return fail(RecordError::kMalformed);
  }
  return message;
}

std::uint64_t publisher_in(std::string_view record) {
  BigEndianReader reader(as_bytes(record));
  return take_record(reader).value().publisher;
}

}  // namespace godwit::records
