// This layer implements TLS, on the server's side or the client's.
//
// OpenSSL buffers only an incomplete record: it reads the given spans and writes to the output of
// the call. Its state is created with the first byte, so a silent connection has none. Records are
// decrypted into the thread's scratch buffer. The output of a flush goes into records that are as
// full as possible.
//
// The layer is pure, except that OpenSSL uses randomness, and the clock to check certificates.
//
// Owner: its stream. Thread: that of the connection, one at a time.
#pragma once

#include <memory>
#include <string>

#include "broker/net/layers/tls/tls_context.h"
#include "broker/net/layers/transform.h"

namespace godwit::net {

struct TlsIo;

class TlsTransform final : public Transform {
 public:
  explicit TlsTransform(std::shared_ptr<const TlsContext> context);
  ~TlsTransform() override;
  TlsTransform(const TlsTransform&) = delete;
  TlsTransform& operator=(const TlsTransform&) = delete;

  [[nodiscard]] Layer layer() const override { return Layer::kTls; }
  [[nodiscard]] bool ready() const override { return ready_; }
  void tell(PeerFacts& facts) const override;
  [[nodiscard]] std::string problem() const override { return problem_; }
  // Returns true if the handshake resumed an earlier session.
  [[nodiscard]] bool resumed() const;

  void start(Bytes& output) override;
  [[nodiscard]] Inbound inbound(std::span<std::byte> input, std::span<std::byte> scratch,
                                Bytes& reply) override;
  void outbound(std::span<const ByteView> input, Bytes& output) override;
  void finish(Bytes& output) override;

 private:
  struct Free {
    void operator()(ssl_st* connection) const;
  };

  [[nodiscard]] bool begin();
  // Returns true once the handshake is done.
  [[nodiscard]] bool shake_hands();
  [[nodiscard]] Inbound read(std::span<std::byte> scratch);
  // Returns the stream state that follows from an unsuccessful OpenSSL call.
  [[nodiscard]] StreamState state_after(int outcome);
  void fail_with(const char* problem);
  void write_record(ByteView bytes);

  // Only the handshake needs the context, so no connection keeps the keys of an old reload alive.
  std::shared_ptr<const TlsContext> context_;
  std::unique_ptr<TlsIo> io_;  // The BIO points to this object.
  std::unique_ptr<ssl_st, Free> connection_;
  const char* problem_ = "";  // A literal of ours or of OpenSSL.
  const CertificateIdentity identity_;
  bool ready_ = false;
  bool failed_ = false;
};

}  // namespace godwit::net
