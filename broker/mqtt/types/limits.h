// The limits of the codec. Each limit has a name, a default and an option. Input above a limit
// yields an error with that limit's reason code; the codec never guesses.
#pragma once

#include <cstdint>

namespace godwit::mqtt {

// The largest packet that the length field can announce: 268,435,455 bytes of remaining length
// and five bytes of fixed header.
inline constexpr std::uint32_t kPacketSizeCeiling = 268'435'455 + 5;

struct CodecLimits {
  // Maximum size of a packet, including the fixed header (0x95). CONNACK announces it.
  std::uint32_t maximum_packet_size = 4U << 20U;
  // Maximum number of levels in a topic name (0x90) or filter (0x8F).
  std::uint16_t topic_levels_max = 128;
  // Maximum number of user properties in one packet (0x97 in a DISCONNECT). A CONNECT and its will
  // are counted separately.
  std::uint16_t user_properties_max = 64;
};

}  // namespace godwit::mqtt
