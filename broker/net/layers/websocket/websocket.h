// This layer implements WebSocket, on the server's side and the client's.
//
// Packets need not be aligned with frames (MQTT-6.0.0-2). Payloads are passed on as they arrive,
// unmasked in place and moved together, so a frame of any length costs no memory. Each packet is
// sent in its own binary frame, because Paho C (1.3) reads a second packet of a frame only when
// more bytes arrive. A packet that a flush splits continues in the next frame. The layer supports
// no compression and no other extension.
//
// An HTTP head is limited to kHeadBytesMax, and a control frame to 125 bytes. A flood of pings is
// answered as long as the peer reads the pongs (kStreamUnsentMax of the I/O thread).
//
// Owner: its stream. Thread: that of the connection. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/random.h"
#include "broker/net/layers/transform.h"
#include "broker/net/layers/websocket/packet_borders.h"
#include "broker/net/layers/websocket/websocket_frame.h"
#include "broker/net/layers/websocket/websocket_handshake.h"

namespace godwit::net {

class WebSocketTransform : public Transform {
 public:
  static constexpr std::size_t kHeadBytesMax = std::size_t{8} << 10U;

  [[nodiscard]] Layer layer() const override { return Layer::kWebSocket; }
  [[nodiscard]] bool ready() const override { return upgraded_; }
  [[nodiscard]] std::string problem() const override { return problem_; }

  [[nodiscard]] Inbound inbound(std::span<std::byte> input, std::span<std::byte> scratch,
                                Bytes& reply) override;
  void outbound(std::span<const ByteView> input, Bytes& output) override;
  void finish(Bytes& output) override { say_close(kWebSocketNormal, output); }

 protected:
  // Exactly one side masks its frames, either the peer or this side (section 5.1).
  explicit WebSocketTransform(bool peer_masks) : peer_masks_(peer_masks) {}

  // Handles the peer's complete HTTP head. Returns false, with `problem` set, if it is refused.
  [[nodiscard]] virtual bool take_head(std::string_view head, Bytes& reply) = 0;
  // Refuses input that is no HTTP head or is longer than kHeadBytesMax; `problem` says which.
  virtual void refuse_head(Bytes& reply) = 0;
  virtual WebSocketMask next_mask() { return {}; }

  // `problem` must be a literal.
  bool fail_with(std::string_view problem) {
    problem_ = problem.data();
    return false;
  }

 private:
  [[nodiscard]] Bytes& kept();
  [[nodiscard]] Inbound inbound_head(std::span<std::byte> input, Bytes& reply);
  [[nodiscard]] Inbound fail_head(const char* problem, Bytes& reply);
  [[nodiscard]] Inbound inbound_frames(std::span<std::byte> input, Bytes& reply);
  // Consumes bytes of a header and returns their number. Sets `in_frame_` once it is complete.
  std::size_t take_header(ByteView input, Bytes& reply);
  void begin_frame(const WebSocketHeader& header, Bytes& reply);
  // Handles the end of a frame.
  void end_frame(Bytes& reply);
  void take_close(Bytes& reply);

  void error(const WebSocketError& what, Bytes& reply);
  // Appends one frame.
  void say(WebSocketOpcode opcode, std::span<const ByteView> payload, Bytes& output);
  void say_close(std::uint16_t code, Bytes& output);

  // Holds an incomplete HTTP head, later a control frame's payload. It is null if there is neither.
  std::unique_ptr<Bytes> kept_;
  PacketBorders outgoing_;
  std::uint64_t payload_left_ = 0;
  const char* problem_ = "";                                  // A literal.
  std::array<std::byte, kWebSocketHeaderBytesMax> header_{};  // An incomplete frame header.
  std::uint8_t header_size_ = 0;
  WebSocketMask mask_{};  // Rotated so that it begins at the next byte of the payload.
  WebSocketOpcode opcode_{};
  StreamState state_ = StreamState::kOpen;
  const bool peer_masks_;
  bool upgraded_ = false;
  bool in_frame_ = false;
  bool last_ = true;
  bool in_message_ = false;  // The message continues in the next data frame.
  bool said_close_ = false;
};

class WebSocketServer final : public WebSocketTransform {
 public:
  explicit WebSocketServer(std::shared_ptr<const WebSocketSettings> settings)
      : WebSocketTransform(true), settings_(std::move(settings)) {}

 private:
  [[nodiscard]] bool take_head(std::string_view head, Bytes& reply) override;
  void refuse_head(Bytes& reply) override;

  const std::shared_ptr<const WebSocketSettings> settings_;
};
// An idle WebSocket costs this object and its stream.
static_assert(sizeof(WebSocketServer) <= 88);

class WebSocketClient final : public WebSocketTransform {
 public:
  // `random` supplies the masks and the key, and outlives this object. `host` has the form that it
  // has in a URL, with the port.
  WebSocketClient(std::string host, std::string path, Random& random);

  void start(Bytes& output) override;

 private:
  [[nodiscard]] bool take_head(std::string_view head, Bytes& reply) override;
  void refuse_head(Bytes& reply) override;
  WebSocketMask next_mask() override;

  const std::string host_;
  const std::string path_;
  std::array<std::byte, 16> key_{};
  Random& random_;
};

}  // namespace godwit::net
