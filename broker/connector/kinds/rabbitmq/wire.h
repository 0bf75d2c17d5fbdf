// A Wire moves bytes over a connected socket, with or without TLS, and never blocks.
// Thread: the connector's.
#pragma once

#include <poll.h>

#include <cstddef>
#include <memory>
#include <span>

#include "base/bytes.h"
#include "base/result.h"
#include "broker/connector/port.h"
#include "broker/net/layers/stream.h"
#include "broker/net/layers/tls/tls_context.h"
#include "broker/net/sockets/owned_socket.h"

namespace godwit::rabbitmq {

using outbound::Fault;
using Outcome = Result<void, Fault>;

class Wire final : private net::DecodedSink {
 public:
  // `tls` may be null.
  Wire(net::OwnedSocket socket, const std::shared_ptr<const net::TlsContext>& tls);

  [[nodiscard]] pollfd awaited(bool reads) const;

  // Adds to `input`, and returns whether bytes came. A fault follows the last bytes.
  Result<bool, Fault> read();
  // The view is valid until the next `read`.
  [[nodiscard]] ByteView input() const { return ByteView(input_).subspan(input_used_); }
  void consume(std::size_t count) { input_used_ += count; }

  [[nodiscard]] Bytes& output() { return output_; }
  // It counts the bytes that were written since the output was last empty.
  [[nodiscard]] std::size_t output_bytes() const { return output_.size(); }
  // Sends what the socket takes. A broken connection is found by reading.
  void flush();

 private:
  void ready(const net::PeerFacts& /*facts*/) override {}
  void decoded(std::span<std::byte> bytes) override { append(input_, bytes); }
  [[nodiscard]] bool can_send() const;

  net::OwnedSocket socket_;
  std::unique_ptr<net::Stream> tls_;
  net::StreamBuffers buffers_;
  Bytes read_buffer_;
  Bytes input_;
  Bytes output_;
  std::size_t input_used_ = 0;
  std::size_t output_used_ = 0;
  bool is_closed_ = false;
};

}  // namespace godwit::rabbitmq
