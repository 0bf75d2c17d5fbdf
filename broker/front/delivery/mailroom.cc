#include "broker/front/delivery/mailroom.h"

#include <algorithm>
#include <cstring>
#include <type_traits>

#include "base/check.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::front {
namespace {

// A packet id must not be 0. Each delivered copy gets its own id later.
constexpr mqtt::PacketId kPlaceholderId{1};

// A RecordHead precedes each record's packet and holds its parsed fields, so that the receiver need
// not parse it again. Records stay within one process, so byte order does not matter.
struct RecordHead {
  std::int64_t received_ns;
  std::int64_t published_ns;
  std::uint32_t tenant;
  std::uint32_t publisher;
  std::uint32_t packet_size;
  std::uint32_t payload_size;     // At the end of the packet.
  std::uint32_t properties_size;  // In front of the payload.
  std::uint32_t message_expiry_interval;
  std::uint16_t topic_size;
  std::uint16_t named_count;  // Number of groups; their ids follow head and ShareTarget.
  std::uint8_t topic_offset;
  mqtt::ProtocolVersion version;
  std::uint8_t flags;
};

constexpr std::uint8_t kExpires = 0x01;
constexpr std::uint8_t kDeliver = 0x02;
constexpr std::uint8_t kRetain = 0x04;
constexpr std::uint8_t kShared = 0x08;  // A ShareTarget follows the head.
constexpr std::uint8_t kForGroups = 0x10;
constexpr std::uint8_t kInShards = 0x20;
constexpr std::uint8_t kVersioned = 0x40;  // The retained version follows the packet.
constexpr std::uint8_t kHasExpired = 0x80;

std::uint8_t flags_of(const MailedPublish& mailed) {
  unsigned flags = mailed.publish.message_expiry_interval ? kExpires : 0U;
  flags |= mailed.deliver ? kDeliver : 0U;
  flags |= mailed.retain ? kRetain : 0U;
  flags |= mailed.share ? kShared : 0U;
  flags |= mailed.is_for_groups ? kForGroups : 0U;
  flags |= mailed.is_in_shards ? kInShards : 0U;
  flags |= mailed.has_expired ? kHasExpired : 0U;
  flags |= mailed.publish.retained_version != 0 ? kVersioned : 0U;
  return static_cast<std::uint8_t>(flags);
}
static_assert(sizeof(RecordHead) == 48);
static_assert(std::is_trivially_copyable_v<ShareTarget>);

// Returns the position after the variable byte integer at `at`.
std::size_t skip_varint(ByteView packet, std::size_t at) {
  while ((packet[at] & std::byte{0x80}) != std::byte{}) {
    ++at;
  }
  return at + 1;
}

// Builds the head for `packet`, the bytes of `mailed`. The views in `mailed` may point into another
// copy of these bytes.
RecordHead head_of(const MailedPublish& mailed, mqtt::ProtocolVersion version, ByteView packet) {
  const mqtt::Publish& publish = mailed.publish;
  const std::size_t topic_size = publish.topic.text().size();
  const std::size_t topic_offset = skip_varint(packet, 1) + 2;
  const std::size_t payload_at = packet.size() - publish.payload.size();
  std::size_t properties_at = payload_at;
  if (mqtt::is_v5(version)) {
    const std::size_t id_size = publish.qos == mqtt::Qos::kAtMostOnce ? 0 : 2;
    properties_at = skip_varint(packet, topic_offset + topic_size + id_size);
  }
  return {.received_ns = mailed.received.time_since_epoch().count(),
          .published_ns = mailed.published.time_since_epoch().count(),
          .tenant = mailed.tenant.value(),
          .publisher = mailed.publisher,
          .packet_size = static_cast<std::uint32_t>(packet.size()),
          .payload_size = static_cast<std::uint32_t>(publish.payload.size()),
          .properties_size = static_cast<std::uint32_t>(payload_at - properties_at),
          .message_expiry_interval = publish.message_expiry_interval.value_or(0),
          .topic_size = static_cast<std::uint16_t>(topic_size),
          .named_count = static_cast<std::uint16_t>(mailed.named.size()),
          .topic_offset = static_cast<std::uint8_t>(topic_offset),
          .version = version,
          .flags = flags_of(mailed)};
}

void encode_packet(const mqtt::Publish& publish, Bytes& records) {
  mqtt::Publish packet = publish;
  packet.topic_alias = 0;
  if (packet.qos != mqtt::Qos::kAtMostOnce) {
    packet.packet_id = kPlaceholderId;
  }
  mqtt::encode(packet, mqtt::ProtocolVersion::k5_0, records);
}

// Fills `publish` with views into `packet`.
void read_packet(const RecordHead& head, ByteView packet, mqtt::Publish& publish) {
  const auto flags = std::to_integer<unsigned>(packet[0]);
  publish.qos = static_cast<mqtt::Qos>((flags >> 1U) & 3U);
  publish.dup = (flags & 8U) != 0;
  publish.retain = (flags & 1U) != 0;
  publish.packet_id = publish.qos == mqtt::Qos::kAtMostOnce ? mqtt::kNoPacketId : kPlaceholderId;
  publish.topic =
      mqtt::TopicName::from_checked(as_text(packet.subspan(head.topic_offset, head.topic_size)));
  publish.payload = packet.last(head.payload_size);
  publish.properties = mqtt::PropertiesView::from_checked(
      packet.first(packet.size() - head.payload_size).last(head.properties_size));
  publish.topic_alias = 0;
  publish.message_expiry_interval.reset();
  if ((head.flags & kExpires) != 0) {
    publish.message_expiry_interval = head.message_expiry_interval;
  }
}

}  // namespace

void append_record(const MailedPublish& mailed, Bytes& records) {
  const std::size_t start = records.size();
  const std::size_t head_size =
      sizeof(RecordHead) + (mailed.share ? sizeof(ShareTarget) : 0) + mailed.named.bytes().size();
  records.resize(start + head_size);
  mqtt::ProtocolVersion version = mailed.version;
  if (mailed.packet.empty()) {
    version = mqtt::ProtocolVersion::k5_0;
    encode_packet(mailed.publish, records);
  } else {
    append(records, mailed.packet);
  }
  const RecordHead head = head_of(mailed, version, ByteView(records).subspan(start + head_size));
  std::memcpy(records.data() + start, &head, sizeof head);
  if (mailed.share) {
    std::memcpy(records.data() + start + sizeof head, &*mailed.share, sizeof(ShareTarget));
  }
  std::ranges::copy(mailed.named.bytes(),
                    records.begin() + static_cast<std::ptrdiff_t>(start + head_size -
                                                                  mailed.named.bytes().size()));
  if ((head.flags & kVersioned) != 0) {
    put_big_endian(records, mailed.publish.retained_version, 8);
  }
}

bool RecordWalk::next(MailedPublish& mailed) {
  if (rest_.empty()) {
    return false;
  }
  RecordHead head{};
  CHECK(rest_.size() >= sizeof head);
  std::memcpy(&head, rest_.data(), sizeof head);
  rest_ = rest_.subspan(sizeof head);
  mailed.share.reset();
  if ((head.flags & kShared) != 0) {
    CHECK(rest_.size() >= sizeof(ShareTarget));
    std::memcpy(&mailed.share.emplace(), rest_.data(), sizeof(ShareTarget));
    rest_ = rest_.subspan(sizeof(ShareTarget));
  }
  const std::size_t named_size = std::size_t{head.named_count} * 8;
  CHECK(rest_.size() >= named_size + head.packet_size);
  mailed.named = records::GroupList(rest_.first(named_size));
  rest_ = rest_.subspan(named_size);
  mailed.tenant = TenantId(head.tenant);
  mailed.publisher = head.publisher;
  mailed.deliver = (head.flags & kDeliver) != 0;
  mailed.retain = (head.flags & kRetain) != 0;
  mailed.is_for_groups = (head.flags & kForGroups) != 0;
  mailed.is_in_shards = (head.flags & kInShards) != 0;
  mailed.has_expired = (head.flags & kHasExpired) != 0;
  mailed.received = Instant(Duration(head.received_ns));
  mailed.published = Instant(Duration(head.published_ns));
  mailed.version = head.version;
  mailed.packet = rest_.first(head.packet_size);
  read_packet(head, mailed.packet, mailed.publish);
  rest_ = rest_.subspan(head.packet_size);
  mailed.publish.retained_version = 0;
  if ((head.flags & kVersioned) != 0) {
    mailed.publish.retained_version = BigEndianReader(rest_).number(8);
    rest_ = rest_.subspan(8);
  }
  return true;
}

}  // namespace godwit::front
