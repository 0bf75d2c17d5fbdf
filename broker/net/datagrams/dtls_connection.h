// A DtlsConnection is OpenSSL's state for one peer. It takes one record at a time, and puts its
// datagrams into the send queue.
//
// Owner and thread: the I/O thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/time.h"
#include "broker/net/datagrams/dtls_record.h"
#include "broker/net/datagrams/send_queue.h"
#include "broker/net/layers/tls/tls_context.h"

namespace godwit::net {

// OpenSSL reads from `source`, and writes to `peer`.
struct DtlsIo {
  SendQueue& queue;
  gateway::DatagramPeer peer;
  ByteView source = {};
};

class DtlsConnection {
 public:
  // No datagram of a handshake is larger, so that IPv6 never has to fragment one.
  static constexpr std::size_t kFlightBytesMax = 1'152;

  enum class State : std::uint8_t { kNew, kShakingHands, kOpen, kClosed, kFailed };

  DtlsConnection(std::shared_ptr<const TlsContext> context, const DtlsIo& io);
  DtlsConnection(const DtlsConnection&) = delete;
  DtlsConnection& operator=(const DtlsConnection&) = delete;

  [[nodiscard]] State state() const { return state_; }
  // Returns the cause of kFailed, in words that do not come from the peer.
  [[nodiscard]] std::string_view problem() const { return problem_; }

  // Returns true if the ClientHello has named a session that the context keeps.
  [[nodiscard]] bool is_resumed() const;

  // The first record is a ClientHello whose cookie the caller has checked.
  void shake_hands(const DtlsRecord& record);
  // Sends the last flight again if it is time. Returns how long to wait for the next call.
  [[nodiscard]] Duration repeat_flight();

  // The following functions need a finished handshake.
  // Returns the plain data, inside `to`. It is empty if the record is not valid or has none.
  [[nodiscard]] ByteView read(const DtlsRecord& record, std::span<std::byte> to);
  [[nodiscard]] bool write(ByteView datagram);
  void close();
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const std::string& chain() const { return chain_; }
  [[nodiscard]] bool is_revoked_by(const TlsContext& context) const {
    return context.revoked() != nullptr && !context.revoked()->find_in(chain_).empty();
  }
  // Returns true if the peer has proven a pre-shared key that `context` does not give it.
  [[nodiscard]] bool has_lost_key(const TlsContext& context) const;

 private:
  struct Free {
    void operator()(ssl_st* connection) const;
  };

  [[nodiscard]] bool begin();
  void finish_handshake();
  // Learns the sizes of encrypted records, once the cipher is in use.
  void measure();
  [[nodiscard]] bool is_safe(const DtlsRecord& record) const;
  void note_outcome(int outcome);
  void fail_with(const char* problem);

  std::shared_ptr<const TlsContext> context_;  // Only the handshake needs it.
  DtlsIo io_;
  std::unique_ptr<ssl_st, Free> connection_;
  std::string name_;
  std::string chain_;
  Bytes key_;
  const char* problem_ = "";
  std::size_t cipher_bytes_ = 0;  // A record's nonce and tag take this much.
  std::size_t data_bytes_max_ = 0;
  State state_ = State::kNew;
};

}  // namespace godwit::net
