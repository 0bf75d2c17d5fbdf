// These layers for tests are shaped like the real ones.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "broker/net/layers/transform.h"

namespace godwit::net::test {

// This layer resembles WebSocket. A frame is a length byte and masked bytes, decoded in place. The
// layer itself answers a frame that begins with `?`, and an empty frame ends the stream. It keeps
// an incomplete frame.
class FrameTransform final : public Transform {
 public:
  static constexpr std::byte kMask{0x5A};
  static constexpr std::size_t kFrameMax = 255;

  [[nodiscard]] Layer layer() const override { return Layer::kWebSocket; }
  [[nodiscard]] bool ready() const override { return true; }
  [[nodiscard]] Inbound inbound(std::span<std::byte> input, std::span<std::byte> scratch,
                                Bytes& reply) override;
  void outbound(std::span<const ByteView> input, Bytes& output) override;
  void finish(Bytes& output) override { output.push_back(std::byte{0}); }

  // Returns a frame as a peer would write it.
  [[nodiscard]] static Bytes frame(std::string_view text);

 private:
  Bytes kept_;
  Bytes unmasked_;  // Frames that began in an earlier input.
};

// This layer resembles TLS. It decodes pairs of bytes that differ by one into scratch, in several
// steps if scratch is small. It reports a broken pair to the peer as a failure.
class DoublingTransform final : public Transform {
 public:
  [[nodiscard]] Layer layer() const override { return Layer::kTls; }
  [[nodiscard]] bool ready() const override { return true; }
  [[nodiscard]] Inbound inbound(std::span<std::byte> input, std::span<std::byte> scratch,
                                Bytes& reply) override;
  void outbound(std::span<const ByteView> input, Bytes& output) override;
  void finish(Bytes& output) override;

  [[nodiscard]] static Bytes doubled(ByteView bytes);

 private:
  Bytes kept_;
  std::size_t kept_begin_ = 0;
};

}  // namespace godwit::net::test
