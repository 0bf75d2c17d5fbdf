// The settings of a TLS context are plain values and PEM text that the application has read.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"

namespace godwit::net {

// A TlsText is PEM text with the name that error messages show, usually the file name.
struct TlsText {
  std::string pem;
  std::string name;
};

struct TlsCertificate {
  TlsText chain;  // The certificate and its chain up to a root, in any order.
  TlsText key;
  std::string key_password;  // Empty: the key is not encrypted.
};

// NOLINTNEXTLINE(readability-identifier-naming): as versions are written.
enum class TlsVersion : std::uint8_t { k1_2, k1_3 };

// Selects whether clients present a certificate.
enum class ClientCertificates : std::uint8_t {
  kOff,       // Clients are not asked for a certificate.
  kOptional,  // Clients may present a certificate; an invalid one is refused.
  kRequired,
};

// Selects the name in a client's certificate that is its user name.
enum class CertificateIdentity : std::uint8_t { kNone, kCommonName, kSanDns, kSanEmail, kSanUri };

// This key encrypts and decrypts session tickets. It is random, and the contexts of a process share
// it, so that a client may resume at another listener and after a reload.
using TlsTicketKey = std::array<std::byte, 80>;

// The keys are listed by identity.
using PreSharedKeys = std::map<std::string, Bytes, std::less<>>;

// A context for datagrams keeps sessions, which devices resume by their ids (ADR 0069).
struct KeptSessions {
  std::uint32_t seconds = 0;  // 0 keeps none.
  std::uint32_t count_max = 1;
};

struct TlsServerSettings {
  TlsCertificate certificate;  // With pre-shared keys it may be left as it is, without a name.
  // The first of these certificates that matches the client's server name (SNI) is used.
  std::vector<TlsCertificate> by_server_name;
  TlsVersion minimum_version = TlsVersion::k1_2;
  ClientCertificates client_certificates = ClientCertificates::kOff;
  TlsText client_ca;           // CAs trusted for client certificates; not empty unless kOff.
  std::optional<TlsText> crl;  // If set, each CA of a client's chain needs its list here.
  CertificateIdentity identity = CertificateIdentity::kNone;
  std::optional<TlsTicketKey> ticket_key;  // Without a key, there are no tickets.
  std::string application_protocol;        // ALPN protocol, chosen if the client offers it: "mqtt".
  std::shared_ptr<const PreSharedKeys> keys = {};  // With keys, there are no tickets.
  bool is_for_datagrams = false;  // This means DTLS 1.2 without tickets, whatever the minimum.
  KeptSessions kept_sessions = {};
};

struct TlsClientSettings {
  std::optional<TlsText> ca;  // If empty, the system's trusted CAs are used.
  std::optional<TlsCertificate> certificate;
  // The server's certificate must be valid for this name or numeric address.
  std::string host;
  bool verify = true;       // If false, anybody may pretend to be the server.
  bool checks_host = true;  // If false, anybody with a certificate of these CAs may.
  std::string application_protocol;
};

}  // namespace godwit::net
