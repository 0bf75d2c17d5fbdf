// Parses and writes the frames of a WebSocket (RFC 6455, section 5).
//
// Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::net {

enum class WebSocketOpcode : std::uint8_t {
  kContinuation = 0x0,
  kText = 0x1,
  kBinary = 0x2,
  kClose = 0x8,
  kPing = 0x9,
  kPong = 0xA,
};

using WebSocketMask = std::array<std::byte, 4>;

// These are the close codes that we send (section 7.4.1).
inline constexpr std::uint16_t kWebSocketNormal = 1000;
inline constexpr std::uint16_t kWebSocketProtocolError = 1002;
inline constexpr std::uint16_t kWebSocketUnacceptable = 1003;

struct WebSocketError {
  std::uint16_t close_code;
  std::string_view what;  // A literal.
};

inline constexpr std::size_t kWebSocketHeaderBytesMax = 14;
inline constexpr std::size_t kWebSocketControlBytesMax = 125;

struct WebSocketHeader {
  WebSocketOpcode opcode{};
  bool last = true;  // The frame is the last of its message.
  std::uint64_t payload_bytes = 0;
  std::optional<WebSocketMask> mask;
  std::size_t size = 0;  // Bytes of the header.

  [[nodiscard]] bool control() const { return opcode >= WebSocketOpcode::kClose; }
};

// Parses the header at the start of `bytes`. Returns nothing while the header is incomplete.
// Everything that sections 5.2 and 5.5 forbid in a single frame is an error. No extension is
// supported, so the reserved bits must be zero.
[[nodiscard]] Result<std::optional<WebSocketHeader>, WebSocketError> parse_websocket_header(
    ByteView bytes);

void append_websocket_header(const WebSocketHeader& header, Bytes& output);

// Masks or unmasks `bytes`, which begin at position `offset` of a payload.
void apply_websocket_mask(std::span<std::byte> bytes, const WebSocketMask& mask,
                          std::uint64_t offset);

}  // namespace godwit::net
