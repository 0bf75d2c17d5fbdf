// These helpers pair a client's stream with a server's. The test carries the bytes between them.
#pragma once

#include <memory>
#include <string>

#include "base/bytes.h"
#include "broker/net/layers/stream.h"

namespace godwit::net::test {

// A StreamEnd is one end of the pair. It keeps the bytes that its stream decodes.
class StreamEnd final : public DecodedSink {
 public:
  explicit StreamEnd(std::unique_ptr<Stream> stream,
                     std::size_t scratch_bytes = std::size_t{64} << 10U)
      : buffers(scratch_bytes), stream_(std::move(stream)) {}

  void ready(const PeerFacts& its_facts) override {
    facts = its_facts;
    ++times_ready;
  }
  void decoded(std::span<std::byte> bytes) override { append(received, bytes); }

  [[nodiscard]] Stream& stream() { return *stream_; }
  void start() { stream_->start(buffers); }
  // Encodes the bytes and keeps them until they are carried.
  void send(ByteView bytes) { stream_->keep_unsent(stream_->encode({&bytes, 1}, buffers)); }
  void finish() { stream_->finish(buffers); }
  // Takes at most `count` of the bytes that wait to be sent.
  [[nodiscard]] Bytes take_unsent(std::size_t count = SIZE_MAX);
  // Feeds bytes from the wire into the stream, which changes them in place.
  void feed(std::span<std::byte> bytes);

  Bytes received;
  PeerFacts facts;
  int times_ready = 0;
  StreamState state = StreamState::kOpen;
  StreamBuffers buffers;

 private:
  std::unique_ptr<Stream> stream_;
};

struct StreamPair {
  StreamPair(std::unique_ptr<Stream> its_client, std::unique_ptr<Stream> its_server,
             std::size_t scratch_bytes = std::size_t{64} << 10U)
      : client(std::move(its_client), scratch_bytes),
        server(std::move(its_server), scratch_bytes) {}

  // Carries bytes both ways, `piece` at a time, until both are silent.
  void carry(std::size_t piece = SIZE_MAX);
  // Starts the client and carries until both are ready, or one has failed.
  void connect(std::size_t piece = SIZE_MAX) {
    client.start();
    carry(piece);
  }

  StreamEnd client;
  StreamEnd server;
};

[[nodiscard]] std::unique_ptr<Stream> stream_of(std::unique_ptr<Transform> first,
                                                std::unique_ptr<Transform> second = nullptr,
                                                std::unique_ptr<Transform> third = nullptr);

}  // namespace godwit::net::test
