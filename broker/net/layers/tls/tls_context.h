// A TlsContext holds what a listener's TLS connections share: certificates, trusted CAs, versions
// and ciphers.
//
// A context is immutable. Changed files lead to a new context, which new connections use; the old
// context lives as long as its last handshake. It allows TLS 1.2 with AEAD and ECDHE only, and TLS
// 1.3, with no compression, no renegotiation and no early data. Pre-shared keys and DTLS add the
// AEAD ciphers of small devices.
//
// Owner: shared by its connections and the code that hands it out. Thread: any.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "broker/access/bans.h"
#include "broker/net/layers/tls/tls_settings.h"

// These types are OpenSSL's, whose headers are included only in .cc files.
struct ssl_st;
struct ssl_ctx_st;

namespace godwit::net {

class TlsContext {
 public:
  using Built = Result<std::shared_ptr<const TlsContext>, std::vector<Error>>;

  // Both functions return all errors at once, each with the name of the TlsText that has it.
  [[nodiscard]] static Built server(const TlsServerSettings& settings);
  [[nodiscard]] static Built client(const TlsClientSettings& settings);
  ~TlsContext();
  TlsContext(const TlsContext&) = delete;
  TlsContext& operator=(const TlsContext&) = delete;

  // Returns OpenSSL's object for a new connection, or null if memory is short. The caller frees it.
  [[nodiscard]] ssl_st* new_connection() const;
  // Returns the pre-shared key, which is empty for an unknown identity.
  [[nodiscard]] ByteView key_of(std::string_view psk_identity) const;
  // Returns null if the listener has no revocation list.
  [[nodiscard]] const std::shared_ptr<const access::RevokedCertificates>& revoked() const {
    return revoked_;
  }
  [[nodiscard]] bool is_client() const { return is_client_; }
  [[nodiscard]] CertificateIdentity identity() const { return identity_; }
  // Returns when the first of the context's own certificates expires, in seconds since 1970.
  [[nodiscard]] std::int64_t not_after_seconds() const { return not_after_seconds_; }

 private:
  struct FreeContext {
    void operator()(ssl_ctx_st* context) const;
  };
  using ContextPointer = std::unique_ptr<ssl_ctx_st, FreeContext>;

  explicit TlsContext(bool is_client);
  void set_up_server(const TlsServerSettings& settings, std::vector<Error>& problems);
  void set_up_client(const TlsClientSettings& settings, std::vector<Error>& problems);
  void add_named(const TlsServerSettings& settings, std::vector<Error>& problems);
  void note_expiry(ssl_ctx_st* context);

  static int choose_certificate(ssl_st* connection, void* self);
  static int choose_protocol(ssl_st* connection, const unsigned char** chosen,
                             unsigned char* chosen_size, const unsigned char* offered,
                             unsigned offered_size, void* self);

  std::shared_ptr<const PreSharedKeys> keys_;
  std::shared_ptr<const access::RevokedCertificates> revoked_;
  ContextPointer context_;
  std::vector<ContextPointer> by_name_;  // One certificate each; searched in order.
  std::string application_protocol_;
  std::string host_;  // In a client, the name or address that the server must prove.
  bool checks_host_ = true;
  const bool is_client_;
  CertificateIdentity identity_ = CertificateIdentity::kNone;
  std::int64_t not_after_seconds_ = INT64_MAX;
};

}  // namespace godwit::net
