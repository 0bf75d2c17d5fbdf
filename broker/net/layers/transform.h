// A Transform is one layer between a socket and the packets: PROXY header, TLS or WebSocket.
//
//   socket → [PROXY] → [TLS] → [WebSocket] → decoder
//
// A layer turns spans into spans. It is pure (no socket, no clock) and so is tested and fuzzed
// alone; layers/stream.h puts layers into a chain. A layer consumes all its input and keeps only
// incomplete parts, such as half a frame header or half a TLS record.
//
// TLS (layers/tls/tls_transform.h) decrypts into `scratch` and sets `more` when that is full.
// WebSocket (layers/websocket/websocket.h) unmasks inside `input` and moves payloads together, so
// that the output is one span. PROXY (layers/proxy_transform.h) consumes its header, passes the
// rest on and then has no further role.
//
// Owner: its stream. Thread: that of the connection, one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/bytes.h"

namespace godwit::net {

enum class StreamState : std::uint8_t {
  kOpen,
  kClosed,  // The peer has ended the stream in the layer's own way.
  kFailed,  // The bytes violate the layer's protocol. Any error message is in the layer's reply.
};

enum class Layer : std::uint8_t { kProxy, kTls, kWebSocket, kCount };

[[nodiscard]] constexpr std::string_view layer_name(Layer layer) {
  constexpr std::string_view kNames[] = {"proxy", "tls", "websocket", "none"};
  return kNames[static_cast<std::size_t>(layer)];
}

// The facts that the layers learn about a peer before its first byte reaches the decoder.
struct PeerFacts {
  std::string address;  // Address from a PROXY header: "192.0.2.7:40312"; empty: the socket's.
  std::string certificate_name;  // Name proven by a certificate or a pre-shared key, or empty.
  std::string certificate_chain = {};  // access/bans.h describes it.
};

class Transform {
 public:
  struct Inbound {
    // The output lies inside `input` or at the start of `scratch`. It is valid until the next call.
    std::span<std::byte> output;
    StreamState state = StreamState::kOpen;
    // If `more` is set, a call with empty input returns more output from the earlier input.
    bool more = false;
  };

  virtual ~Transform() = default;

  [[nodiscard]] virtual Layer layer() const = 0;
  // Returns true once the handshake is done: bytes sent now reach the peer's decoder.
  [[nodiscard]] virtual bool ready() const = 0;
  // Returns false once the layer passes all further bytes on unchanged; its stream then drops it.
  [[nodiscard]] virtual bool needed() const { return true; }
  // Adds the layer's facts about the peer. It is called only when the layer is ready.
  virtual void tell(PeerFacts& /*facts*/) const {}
  // Returns the cause of kFailed for the log, in a few words that do not come from the peer.
  [[nodiscard]] virtual std::string problem() const { return {}; }

  // Appends the opening bytes, on the side that sends first. The layers nearer to the socket are
  // ready by then.
  virtual void start(Bytes& /*output*/) {}

  // Consumes all of `input`, the bytes from the peer. The layer may overwrite them, and they stay
  // valid until a call returns without `more`. `scratch` is the thread's second buffer; at most one
  // layer of a chain may use it. Bytes for the peer (handshakes, pongs, alerts) are appended to
  // `reply`.
  [[nodiscard]] virtual Inbound inbound(std::span<std::byte> input, std::span<std::byte> scratch,
                                        Bytes& reply) = 0;

  // Encodes the bytes of one flush, in order, for the peer's decoder, and appends them to `output`.
  // WebSocket makes one frame per packet; TLS makes as few records as possible.
  virtual void outbound(std::span<const ByteView> input, Bytes& output) = 0;

  // Appends the layer's closing message (close frame, close_notify), if any. Nothing follows it.
  virtual void finish(Bytes& output) = 0;
};

}  // namespace godwit::net
