// These functions read the fields that several packets share, through a cursor that keeps the first
// error. They are private to the room.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "broker/mqtt/codec/cursor.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/text/topic_fault.h"
#include "broker/mqtt/types/property.h"

namespace godwit::mqtt {

// The result of one pass over a list of properties.
struct CheckedProperties {
  PropertiesView view;
  std::uint64_t present = 0;  // Bit n is set if the property with identifier n is present.
  std::uint16_t topic_alias = 0;
  std::optional<std::uint32_t> message_expiry_interval;

  [[nodiscard]] bool has(PropertyId id) const {
    return ((present >> static_cast<std::uint8_t>(id)) & 1U) != 0;
  }
};

// Checks the properties from the position of `list` to its end. Fills `checked`, which must be
// newly constructed and is meaningless after a failure.
void check_properties(Cursor& list, PropertyPlace place, const DecodeContext& context,
                      CheckedProperties& checked);

// Reads the property length and the list; reads nothing for 3.x, which has no properties. The
// result is meaningless after a failure.
CheckedProperties read_properties(Cursor& cursor, PropertyPlace place,
                                  const DecodeContext& context);

// MQTT-2.1.3-1: checks the reserved flags of every packet type except PUBLISH.
void refuse_wrong_flags(Cursor& cursor, const Frame& frame, ProtocolVersion version);

// Reads a two-byte packet identifier, which must not be 0 (MQTT-2.2.1-3).
PacketId read_packet_id(Cursor& cursor);

// Reads a one-byte reason code, which must be allowed for this packet (annex B).
ReasonCode read_reason_code(Cursor& cursor, PacketType type, Sender sender);

// These functions read a topic that must not be empty. The topic of a PUBLISH may be empty, so its
// decoder does its own check and calls refuse_topic.
TopicName read_topic_name(Cursor& cursor, const CodecLimits& limits, std::string_view cut_off);
TopicFilter read_topic_filter(Cursor& cursor, const CodecLimits& limits);

// `offset` is the position of the text in its packet. `too_many_levels` is the reason code for that
// error, which differs between names and filters.
void refuse_topic(Cursor& cursor, const TopicFault& fault, std::size_t offset,
                  ReasonCode too_many_levels);

template <class T>
DecodeResult<T> finish(Cursor& cursor, const T& packet) {
  cursor.refuse_surplus();
  if (!cursor.ok()) {
    return fail(cursor.error());
  }
  return packet;
}

}  // namespace godwit::mqtt
