// A Stream holds the chain of layers of one connection, and the encoded bytes that its socket has
// not taken yet.
//
// Plain TCP has no stream at all: the reader and the flusher find a null pointer and use the
// socket's bytes directly, without a virtual call or a copy.
//
// Owner: the socket's entry in the socket table; the stream moves with the connection to another
// thread. Thread: the connection's.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "broker/net/layers/transform.h"

namespace godwit::net {

// All streams of one thread share these buffers, so that no stream owns a buffer between turns.
struct StreamBuffers {
  explicit StreamBuffers(std::size_t scratch_bytes)
      : scratch_memory(std::make_unique_for_overwrite<std::byte[]>(scratch_bytes)),
        scratch(scratch_memory.get(), scratch_bytes) {}

  std::unique_ptr<std::byte[]> scratch_memory;  // It is not zeroed, so unused pages cost nothing.
  std::span<std::byte> scratch;
  Bytes reply;
  Bytes encoded;
  Bytes between;  // Output of an inner layer, which is the input of the next outer layer.
};

// Receives the decoded output of a chain.
class DecodedSink {
 public:
  virtual ~DecodedSink() = default;
  // Reports that all handshakes are done. It is called once, before the first `decoded`.
  virtual void ready(const PeerFacts& facts) = 0;
  // `bytes` is valid only during the call.
  virtual void decoded(std::span<std::byte> bytes) = 0;
};

class Stream {
 public:
  static constexpr std::size_t kLayersMax = 3;

  // `chain` has 1 to kLayersMax layers and begins with the layer nearest to the socket.
  explicit Stream(std::vector<std::unique_ptr<Transform>> chain);

  // Puts the layers' opening bytes into `unsent`, on the side that connects. If no layer has a
  // handshake, the stream is then ready, and DecodedSink::ready is never called.
  void start(StreamBuffers& buffers);
  // Returns true once all handshakes are done. Nothing may be encoded before that.
  [[nodiscard]] bool ready() const { return ready_; }
  // Returns true if the peer must read a reply to finish the handshakes, as it must in every layer
  // except PROXY.
  [[nodiscard]] bool answers_handshake() const {
    return layer_count_ > 0 && layers().back()->layer() != Layer::kProxy;
  }
  // Returns true if all layers are done and dropped: the socket's bytes go directly to the decoder.
  [[nodiscard]] bool transparent() const { return layer_count_ == 0 && unsent().empty(); }

  // Returns the facts about the peer from the layers that are ready and not yet dropped.
  [[nodiscard]] PeerFacts facts() const;

  // The reason why `receive` returned kFailed.
  struct Failure {
    Layer layer = Layer::kCount;
    std::string what;
  };
  [[nodiscard]] Failure failure() const;

  // Consumes all of `input`, the socket's bytes, and may overwrite it. Decoded bytes go to `sink`
  // in order, and the layers' replies are appended to `unsent`. After any result but kOpen, the
  // caller must pass no more input.
  [[nodiscard]] StreamState receive(std::span<std::byte> input, StreamBuffers& buffers,
                                    DecodedSink& sink);

  // Encodes the bytes of one flush. The result is valid until `buffers` is used again; the caller
  // gives `keep_unsent` the part that the socket does not take. To keep the order, call it only
  // while nothing is unsent.
  [[nodiscard]] ByteView encode(std::span<const ByteView> chunks, StreamBuffers& buffers);
  void keep_unsent(ByteView bytes);
  // Appends the closing messages of all layers to `unsent`, once.
  void finish(StreamBuffers& buffers);

  // Returns the encoded bytes that must be sent before anything newly encoded.
  [[nodiscard]] ByteView unsent() const { return ByteView(unsent_).subspan(unsent_begin_); }
  void sent(std::size_t count);

 private:
  [[nodiscard]] bool all_ready() const;
  void start_layers(StreamBuffers& buffers);
  void become_ready(DecodedSink& sink);
  void drop_layers_done();
  StreamState push(std::size_t layer, std::span<std::byte> input, StreamBuffers& buffers,
                   DecodedSink& sink);
  // Encodes `chunks` through the first `layers` layers and appends the result to `output`.
  void encode_through(std::size_t layers, std::span<const ByteView> chunks, StreamBuffers& buffers,
                      Bytes& output);

  using Layers = std::span<const std::unique_ptr<Transform>>;
  [[nodiscard]] Layers layers() const { return Layers(chain_).first(layer_count_); }

  // The array is inline, because an idle WebSocket may cost only 200 bytes more than plain TCP.
  std::array<std::unique_ptr<Transform>, kLayersMax> chain_;
  Bytes unsent_;
  std::uint32_t unsent_begin_ = 0;
  std::uint8_t layer_count_ = 0;
  std::uint8_t started_ = 0;  // Number of layers that have been started.
  std::uint8_t failed_ = 0;   // Index of the layer that returned kFailed.
  bool ready_ = false;
  bool finished_ = false;
};
// The layers take 24 bytes, the vector of unsent bytes 24, and the numbers and flags 9.
static_assert(sizeof(Stream) <= 64);

}  // namespace godwit::net
