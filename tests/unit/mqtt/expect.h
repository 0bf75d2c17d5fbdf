// These helpers decode packets for tests.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/mqtt/codec/decoder.h"
#include "tests/unit/mqtt/rows.h"

namespace godwit::mqtt::test {

// Decodes the only packet in `bytes`, through next_frame.
[[nodiscard]] DecodeResult<Packet> decode(ByteView bytes, const DecodeContext& context);

// Checks that the row decodes to its text.
void expect_decoded(const GoodRow& row);

// This packet (written as in wire.h) must be refused for this reason and at this byte.
struct BadRow {
  const char* name;
  const char* wire;
  ReasonCode reason;
  std::size_t offset;
};

void expect_refused(const BadRow& row, const DecodeContext& context);

// These functions return the context for packets from that end, with the default limits.
[[nodiscard]] DecodeContext client_of(ProtocolVersion version);
[[nodiscard]] DecodeContext server_of(ProtocolVersion version);

inline constexpr ReasonCode kMalformed = ReasonCode::kMalformedPacket;
inline constexpr ReasonCode kProtocol = ReasonCode::kProtocolError;

}  // namespace godwit::mqtt::test
