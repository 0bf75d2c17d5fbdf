#include "broker/records/commands/itinerary.h"

#include <algorithm>

namespace godwit::records {
namespace {

constexpr std::uint64_t kHasOrigin = 0x01;
constexpr std::uint64_t kIsVersioned = 0x02;
constexpr std::uint64_t kIsExtended = 0x04;

}  // namespace

Bytes itinerary_bytes(const Destinations& destinations, const std::optional<Origin>& origin,
                      bool is_extended) {
  Bytes bytes;
  put_big_endian(bytes,
                 (origin ? kHasOrigin : 0) | (destinations.is_versioned ? kIsVersioned : 0) |
                     (is_extended ? kIsExtended : 0),
                 1);
  if (origin) {
    put_big_endian(bytes, origin->shard.value(), 2);
    put_big_endian(bytes, origin->session.value(), 8);
    put_big_endian(bytes, origin->packet_id.value(), 2);
    put_big_endian(bytes, origin->will.value(), 8);
  }
  put_big_endian(bytes, destinations.shards.size(), 4);
  for (const ShardId shard : destinations.shards) {
    put_big_endian(bytes, shard.value(), 2);
  }
  put_big_endian(bytes, destinations.nodes.size(), 4);
  for (const NodeId node : destinations.nodes) {
    put_big_endian(bytes, node.value(), 8);
  }
  return bytes;
}

bool is_extended(const MessageRecord& message) {
  return !message.itinerary.empty() &&
         (std::to_integer<std::uint64_t>(message.itinerary[0]) & kIsExtended) != 0;
}

SharedText with_itinerary(std::string_view record, const Destinations& destinations,
                          const std::optional<Origin>& origin) {
  BigEndianReader reader(as_bytes(record));
  MessageRecord message = take_record(reader).value();
  const Bytes itinerary = itinerary_bytes(destinations, origin);
  message.itinerary = itinerary;
  message.groups = GroupList(as_bytes(destinations.groups));
  message.to_retain = true;
  return shared_record(message);
}

std::string without_itinerary(MessageRecord message) {
  message.itinerary = {};
  message.groups = {};
  message.to_retain = false;
  return std::string(shared_record(message));
}

std::string receipt_for(const Origin& origin) {
  const Bytes itinerary = itinerary_bytes({}, origin);
  return std::string(shared_record({.qos = mqtt::Qos::kAtMostOnce, .itinerary = itinerary}));
}

std::optional<Itinerary> itinerary_of(const MessageRecord& message, std::uint16_t shard_count) {
  BigEndianReader reader(message.itinerary);
  const auto small = [&] { return static_cast<std::uint16_t>(reader.number(2)); };
  const std::uint64_t flags = reader.number(1);
  Itinerary itinerary{.destinations = {.is_versioned = (flags & kIsVersioned) != 0}};
  if ((flags & kHasOrigin) != 0) {
    itinerary.origin = Origin{ShardId(small()), SessionNumber(reader.number(8)),
                              mqtt::PacketId(small()), WillNumber(reader.number(8))};
  }
  Destinations& to = itinerary.destinations;
  for (std::uint64_t left = reader.number(4); left > 0 && reader.ok(); --left) {
    to.shards.emplace_back(small());
  }
  for (std::uint64_t left = reader.number(4); left > 0 && reader.ok(); --left) {
    to.nodes.emplace_back(reader.number(8));
  }
  to.groups = as_text(message.groups.bytes());
  const auto exists = [&](ShardId shard) { return shard.value() < shard_count; };
  const bool suits =
      message.to_retain || (itinerary.origin && message.qos == mqtt::Qos::kAtMostOnce);
  if (!reader.ok() || reader.left() > 0 || !suits || !std::ranges::all_of(to.shards, exists) ||
      (itinerary.origin && !exists(itinerary.origin->shard))) {
    return std::nullopt;
  }
  return itinerary;
}

}  // namespace godwit::records
