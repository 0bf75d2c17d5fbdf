// The part of a message record with which a RETAIN message passes its topic's shard (P-24).
//
// In a record with `to_retain`, the itinerary says where that shard sends the live copies. Any
// other record with an itinerary is a receipt: it tells the origin that all copies have arrived.
//
//   flags u8   bit 0: has an origin; from feature level 4 on, 1: is versioned; 2: is extended
//   [the origin: its shard u16, session u64, packet id u16, will u64]
//   count u32, shards u16; count u32, nodes u64
//
// Pure; thread: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/records/commands/command.h"
#include "broker/records/message_record.h"

namespace godwit::records {

// The QoS 2 exchange or the will that waits until a message has reached all its destinations.
struct Origin {
  ShardId shard;
  SessionNumber session;
  mqtt::PacketId packet_id;
  WillNumber will;
  friend auto operator<=>(const Origin&, const Origin&) = default;  // NOLINT(modernize-use-nullptr)
};

struct Itinerary {
  std::optional<Origin> origin;
  Destinations destinations;  // The shards, nodes and groups of the live copies.
};

[[nodiscard]] Bytes itinerary_bytes(const Destinations& destinations,
                                    const std::optional<Origin>& origin, bool is_extended = false);
// Returns whether the topic's leader has added a destination that the publisher did not name.
[[nodiscard]] bool is_extended(const MessageRecord& message);
// Takes a valid record for subscribers. Returns the record for the shard of its topic.
[[nodiscard]] SharedText with_itinerary(std::string_view record, const Destinations& destinations,
                                        const std::optional<Origin>& origin = {});
[[nodiscard]] std::string without_itinerary(MessageRecord message);
[[nodiscard]] std::string receipt_for(const Origin& origin);
// Returns nothing if the itinerary is malformed, does not suit the kind of the message, or names a
// shard that does not exist.
[[nodiscard]] std::optional<Itinerary> itinerary_of(const MessageRecord& message,
                                                    std::uint16_t shard_count);

}  // namespace godwit::records
