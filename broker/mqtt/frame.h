// These functions split a byte stream into packets. They read only the fixed header with the
// remaining length.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "broker/mqtt/types/error.h"
#include "broker/mqtt/types/types.h"

namespace godwit::mqtt {

// One whole packet in the read buffer.
struct Frame {
  PacketType type{};
  std::uint8_t flags = 0;  // The lower half of the first byte.
  ByteView body;           // Variable header and payload.
  ByteView bytes;          // The whole packet, fixed header included.

  [[nodiscard]] std::size_t header_size() const { return bytes.size() - body.size(); }
};

// Returns the size of the whole packet at the start of `input` as soon as its length field is
// complete, and none before that. So a reader can read a long packet directly into a separate
// buffer. The error is 0x81 for a length field of five bytes, a padded length (MQTT-1.5.5-1) or
// packet type 0. It is 0x95 above `maximum_packet_size`, even before the body has arrived (E-059).
[[nodiscard]] DecodeResult<std::optional<std::size_t>> peek_packet_size(
    ByteView input, std::uint32_t maximum_packet_size);

// Returns the packet at the start of `input`; none if it is incomplete. The errors are as above.
[[nodiscard]] DecodeResult<std::optional<Frame>> next_frame(ByteView input,
                                                            std::uint32_t maximum_packet_size);

}  // namespace godwit::mqtt
