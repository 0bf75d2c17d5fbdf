// Defines the frames between a node and its AMQP process, the child. Both run the same program, so
// the format has no version. Numbers are big-endian:
//
//   kind (1) | peer (8) | channel (4) | amount (4) | a body of `amount` bytes, if the kind has one
//
// A peer is a client's socket. Its channel 0 carries the bytes of that socket, and each other
// channel those of one MQTT connection. Frames may cross a kClose or kForget, so each side ignores
// a peer or channel that it does not know.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"
#include "broker/gateway/relay/byte_queue.h"

namespace godwit::relay {

enum class PeerId : std::uint64_t {};     // The node counts them up.
enum class ChannelId : std::uint32_t {};  // The child counts them up for each peer.
inline constexpr ChannelId kSocket{0};

enum class Kind : std::uint8_t {
  kPeer,  // The node has a new peer. The body is its certificate name.
  kData,  // The body has bytes of a channel.
  kLog,   // The body is text that the child has for the log.
  kAsk,   // The child asks whether a channel may still get the topic, or the whole filter, in the
          // body.
  kAllowed,  // The node answers with the same body.
  kDenied,
  kRules,   // The rules have changed. The answers before this frame no longer count.
  kOpen,    // The child opens an MQTT connection.
  kCredit,  // The other side may send `amount` more bytes on the channel.
  kClose,   // The channel ends after the bytes that were sent.
  kForget,  // The sender has finished with the peer and all its channels.
  kCount,   // The child adds the signed `amount` to the metric with the number `channel`.
  kAlive,   // The child sends it at its start, and whenever the node does.
  kStop,    // The node stops, and the child says so to all peers.
};

struct Frame {
  static constexpr std::size_t kHeadBytes = 17;
  static constexpr std::size_t kBodyBytesMax = std::size_t{64} << 10U;

  Kind kind;
  PeerId peer = {};
  ChannelId channel = {};
  std::size_t amount = 0;  // It is 0 in a frame with a body.
  ByteView body = {};
};

// A side stops sending on a channel while this many bytes lack their credit.
struct Window {
  static constexpr std::size_t kSocketBytes = std::size_t{256} << 10U;
  static constexpr std::size_t kMqttBytes = std::size_t{64} << 10U;
  // The last bytes for a client may fill this larger window, because they say why it is closed.
  static constexpr std::size_t kClosingBytes = std::size_t{1} << 20U;
  static constexpr std::size_t kCreditMin = std::size_t{32} << 10U;  // Less is saved up.
};

// A Violation says which rule the other side has broken. It is a literal.
using Violation = std::string_view;

[[nodiscard]] std::array<std::byte, Frame::kHeadBytes> head_of(const Frame& frame);
void encode(const Frame& frame, Bytes& to);
// Returns the frame at the start of the input, or nothing if it is incomplete.
[[nodiscard]] Result<std::optional<Frame>, Violation> decode(ByteView input);

class FrameReader {
 public:
  // Calls `take` for each whole frame until it fails. A reader that has failed must be replaced.
  template <class Take>
  Result<void, Violation> read(ByteView input, Take take) {
    const bool continues = !rest_.empty();
    if (continues) {
      rest_.push(input);
      input = rest_.view();
    }
    for (;;) {
      const auto frame = decode(input);
      if (!frame) {
        return fail(frame.error());
      }
      if (!*frame) {
        break;
      }
      if (Result<void, Violation> taken = take(**frame); !taken) {
        return taken;
      }
      input = input.subspan(Frame::kHeadBytes + (*frame)->body.size());
    }
    if (continues) {
      rest_.pop(rest_.size() - input.size());
    } else {
      rest_.push(input);
    }
    return {};
  }

 private:
  ByteQueue rest_;
};

}  // namespace godwit::relay
