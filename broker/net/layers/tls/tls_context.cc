#include "broker/net/layers/tls/tls_context.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <array>
#include <cstring>
#include <ctime>
#include <utility>

#include "base/check.h"
#include "broker/net/layers/tls/openssl_pointers.h"
#include "broker/net/layers/tls/tls_anchor.h"
#include "broker/net/layers/tls/tls_identity.h"
#include "broker/net/layers/tls/tls_pem.h"
#include "broker/net/layers/tls/tls_psk.h"

namespace godwit::net {
namespace {

// Only AEAD ciphers with forward secrecy are allowed. All are secure, so the cheapest comes first.
constexpr const char* kCiphersOf12 =
    "ECDHE+AES128+AESGCM:ECDHE+AES256+AESGCM:ECDHE+CHACHA20:!aNULL";
constexpr const char* kCiphersOf13 =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
// A client offers these only if it has a key, so they come first. RFC 7252 demands both CCM8.
constexpr const char* kCiphersOfKeys =
    "ECDHE-PSK-CHACHA20-POLY1305:PSK-AES128-GCM-SHA256:PSK-AES256-GCM-SHA384:"
    "PSK-CHACHA20-POLY1305:PSK-AES128-CCM:PSK-AES128-CCM8:";
constexpr const char* kCiphersOfDatagrams = ":ECDHE-ECDSA-AES128-CCM:ECDHE-ECDSA-AES128-CCM8";
// These limit a client's whole chain, because each certificate costs a signature check.
constexpr long kClientChainBytesMax = 32L << 10U;
constexpr int kClientChainDepthMax = 8;
// One session ticket is enough, because a client opens one connection at a time.
constexpr std::size_t kTicketsPerConnection = 1;

ssl_ctx_st* make_context(const SSL_METHOD* method, int minimum_version) {
  SSL_CTX* context = SSL_CTX_new(method);
  CHECK(context != nullptr);
  SSL_CTX_set_min_proto_version(context, minimum_version);
  SSL_CTX_set_options(
      context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  // OpenSSL holds buffers only while bytes wait in them. A write succeeds completely or fails.
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  CHECK(SSL_CTX_set_cipher_list(context, kCiphersOf12) == 1);
  CHECK(SSL_CTX_set_ciphersuites(context, kCiphersOf13) == 1);
  return context;
}

// From OpenSSL 3.2 on, every security level but 0 refuses CCM8. So our list alone decides about
// ciphers, and the level about everything else.
void allow_listed_ciphers(SSL_CTX* context) {
  static const auto kByLevel = SSL_CTX_get_security_callback(context);
  SSL_CTX_set_security_callback(
      context, [](const SSL* connection, const SSL_CTX* shared, int question, int bits, int id,
                  void* object, void* extra) {
        const bool is_cipher =
            question == SSL_SECOP_CIPHER_SUPPORTED || question == SSL_SECOP_CIPHER_SHARED;
        return is_cipher ? 1 : kByLevel(connection, shared, question, bits, id, object, extra);
      });
}

ssl_ctx_st* make_server_context(const TlsServerSettings& settings) {
  const int minimum =
      settings.minimum_version == TlsVersion::k1_3 ? TLS1_3_VERSION : TLS1_2_VERSION;
  SSL_CTX* context = settings.is_for_datagrams ? make_context(DTLS_server_method(), DTLS1_2_VERSION)
                                               : make_context(TLS_server_method(), minimum);
  std::string ciphers = std::string(settings.keys != nullptr ? kCiphersOfKeys : "") + kCiphersOf12;
  if (settings.is_for_datagrams) {
    ciphers += kCiphersOfDatagrams;
    SSL_CTX_set_max_proto_version(context, DTLS1_2_VERSION);
    SSL_CTX_set_options(context, SSL_OP_NO_QUERY_MTU);
    SSL_CTX_clear_mode(context, SSL_MODE_RELEASE_BUFFERS);
    // A connection exists only for a valid cookie (datagrams/dtls_cookies.h).
    SSL_CTX_set_cookie_verify_cb(context, [](SSL*, const unsigned char*, unsigned) { return 1; });
  }
  if (ciphers != kCiphersOf12) {
    CHECK(SSL_CTX_set_cipher_list(context, ciphers.c_str()) == 1);
    allow_listed_ciphers(context);
  }
  return context;
}

void note(Problems& problems, Error error) { problems.push_back(std::move(error)); }

// Loads the certificate and its key, and checks that they belong together.
void use_certificate(SSL_CTX* context, const TlsCertificate& settings, Problems& problems) {
  auto chain = parse_certificates(settings.chain);
  auto key = parse_key(settings.key, settings.key_password);
  if (!chain) {
    note(problems, chain.error());
  }
  if (!key) {
    note(problems, key.error());
  }
  if (!chain || !key) {
    return;
  }
  put_leaf_first(*chain, key->get());
  const auto others = stack_of(std::span(*chain).subspan(1));
  ERR_clear_error();
  if (SSL_CTX_use_cert_and_key(context, chain->front().get(), key->get(), others.get(), 1) != 1) {
    note(problems,
         Error{settings.key.name + ": is not the key of the certificate in " + settings.chain.name +
               ", or one of the two is too weak: " + take_openssl_error()});
  }
}

void trust(SSL_CTX* context, const TlsText& ca, bool for_clients, Problems& problems) {
  auto certificates = for_clients ? parse_certificates(ca) : parse_bundle(ca);
  if (!certificates) {
    note(problems, certificates.error());
    return;
  }
  mark_issuing_cas(*certificates, for_clients);
  X509_STORE* store = SSL_CTX_get_cert_store(context);
  for (const OpensslPointer<X509>& certificate : *certificates) {
    if (X509_STORE_add_cert(store, certificate.get()) != 1) {
      note(problems, Error{ca.name + ": a certificate cannot be used: " + take_openssl_error()});
    }
    if (for_clients) {
      SSL_CTX_add_client_CA(context, certificate.get());
    }
  }
}

// Returns the ids of the revoked certificates.
std::vector<std::string> use_crl(SSL_CTX* context, const TlsText& text, Problems& problems) {
  auto lists = parse_crls(text);
  if (!lists) {
    note(problems, lists.error());
    return {};
  }
  std::vector<std::string> ids;
  X509_STORE* store = SSL_CTX_get_cert_store(context);
  for (const OpensslPointer<X509_CRL>& list : *lists) {
    add_revoked_ids(list.get(), ids);
    if (X509_STORE_add_crl(store, list.get()) != 1) {
      note(problems, Error{text.name + ": a list cannot be used: " + take_openssl_error()});
    }
  }
  // The whole chain is checked: a revoked CA is no better than a revoked client.
  X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
  return ids;
}

int verify_mode(ClientCertificates wanted) {
  switch (wanted) {
    case ClientCertificates::kRequired:
      return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    case ClientCertificates::kOptional:
      return SSL_VERIFY_PEER;
    case ClientCertificates::kOff:
      break;
  }
  return SSL_VERIFY_NONE;
}

// A session is resumed only if its client would be trusted again: a ticket from before a change of
// the CA or the revocation list is invalid.
void bind_tickets_to_trust(SSL_CTX* context, const TlsServerSettings& settings) {
  std::string trusted = std::to_string(verify_mode(settings.client_certificates));
  trusted += settings.client_ca.pem;
  trusted += '\0';
  trusted += settings.crl ? settings.crl->pem : "";
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  CHECK(EVP_Digest(trusted.data(), trusted.size(), digest.data(), &size, EVP_sha256(), nullptr) ==
        1);
  CHECK(SSL_CTX_set_session_id_context(context, digest.data(), size) == 1);
}

// A ticket expires with its client's certificate; a full handshake then checks the new certificate.
// NOLINTNEXTLINE(readability-function-size): the parameters are OpenSSL's.
SSL_TICKET_RETURN judge_ticket(SSL* /*connection*/, SSL_SESSION* session,
                               const unsigned char* /*key_name*/, std::size_t /*key_name_size*/,
                               SSL_TICKET_STATUS status, void* /*context*/) {
  if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW) {
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  }
  const X509* shown = SSL_SESSION_get0_peer(session);
  if (shown != nullptr && X509_cmp_current_time(X509_get0_notAfter(shown)) <= 0) {
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  }
  return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}

void set_tickets(SSL_CTX* context, const TlsServerSettings& settings) {
  bind_tickets_to_trust(context, settings);
  // A ticket would outlive the removal of its pre-shared key.
  if (!settings.ticket_key || settings.keys != nullptr || settings.is_for_datagrams) {
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context, 0);
    return;
  }
  SSL_CTX_set_num_tickets(context, kTicketsPerConnection);
  TlsTicketKey key = *settings.ticket_key;
  CHECK(SSL_CTX_set_tlsext_ticket_keys(context, key.data(), static_cast<long>(key.size())) == 1);
  CHECK(SSL_CTX_set_session_ticket_cb(context, &keep_chain_in_ticket, &judge_ticket, nullptr) == 1);
}

// The sessions belong to one context, so none outlives a change of keys, CAs or revocation lists.
void keep_sessions(SSL_CTX* context, const KeptSessions& kept) {
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_SERVER);
  // OpenSSL 3.0 keeps one session fewer than this size.
  SSL_CTX_sess_set_cache_size(context, long{kept.count_max} + 1);
  SSL_CTX_set_timeout(context, kept.seconds);
}

bool is_ip_address(const std::string& host) {
  in6_addr ignored{};
  return inet_pton(AF_INET, host.c_str(), &ignored) == 1 ||
         inet_pton(AF_INET6, host.c_str(), &ignored) == 1;
}

// Returns a name such as "mqtt" in ALPN's wire format: a length byte, then the name.
std::string in_alpn_form(const std::string& protocol) {
  return static_cast<char>(protocol.size()) + protocol;
}

}  // namespace

void TlsContext::FreeContext::operator()(ssl_ctx_st* context) const { SSL_CTX_free(context); }

TlsContext::TlsContext(bool is_client) : is_client_(is_client) {}

// Open connections keep OpenSSL's context alive, but nobody can resume its sessions any more.
TlsContext::~TlsContext() {
  if (context_ != nullptr) {
    SSL_CTX_flush_sessions(context_.get(), 0);
  }
}

TlsContext::Built TlsContext::server(const TlsServerSettings& settings) {
  Problems problems;
  std::shared_ptr<TlsContext> context(new TlsContext(false));
  context->set_up_server(settings, problems);
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return std::shared_ptr<const TlsContext>(std::move(context));
}

TlsContext::Built TlsContext::client(const TlsClientSettings& settings) {
  Problems problems;
  std::shared_ptr<TlsContext> context(new TlsContext(true));
  context->set_up_client(settings, problems);
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return std::shared_ptr<const TlsContext>(std::move(context));
}

void TlsContext::set_up_server(const TlsServerSettings& settings, Problems& problems) {
  context_.reset(make_server_context(settings));
  SSL_CTX* context = context_.get();
  identity_ = settings.identity;
  application_protocol_ = settings.application_protocol;
  keys_ = settings.keys;
  if (keys_ != nullptr) {
    accept_pre_shared_keys(context, *this);
  }
  // Without a certificate of its own, a listener admits only clients with a key, whatever their
  // SNI.
  if (keys_ == nullptr || !settings.certificate.chain.name.empty()) {
    use_certificate(context, settings.certificate, problems);
    add_named(settings, problems);
  }
  if (settings.client_certificates != ClientCertificates::kOff) {
    trust(context, settings.client_ca, true, problems);
    if (settings.crl) {
      revoked_ = std::make_shared<const access::RevokedCertificates>(
          use_crl(context, *settings.crl, problems));
    }
  }
  SSL_CTX_set_verify(context, verify_mode(settings.client_certificates), &verify_with_issuing_cas);
  SSL_CTX_set_verify_depth(context, kClientChainDepthMax);
  SSL_CTX_set_max_cert_list(context, kClientChainBytesMax);
  set_tickets(context, settings);
  if (settings.is_for_datagrams && settings.kept_sessions.seconds > 0) {
    keep_sessions(context, settings.kept_sessions);
  }
  SSL_CTX_set_cert_cb(context, &TlsContext::choose_certificate, this);
  if (!application_protocol_.empty()) {
    SSL_CTX_set_alpn_select_cb(context, &TlsContext::choose_protocol, this);
  }
  note_expiry(context);
}

// These contexts only hold a certificate and its chain. A connection never belongs to one of them,
// because trust, tickets and protocols come from the first context.
void TlsContext::add_named(const TlsServerSettings& settings, Problems& problems) {
  for (const TlsCertificate& certificate : settings.by_server_name) {
    by_name_.emplace_back(make_server_context(settings));
    use_certificate(by_name_.back().get(), certificate, problems);
    note_expiry(by_name_.back().get());
  }
}

void TlsContext::set_up_client(const TlsClientSettings& settings, Problems& problems) {
  context_.reset(make_context(TLS_client_method(), TLS1_2_VERSION));
  SSL_CTX* context = context_.get();
  host_ = settings.host;
  checks_host_ = settings.verify && settings.checks_host;
  if (settings.ca) {
    trust(context, *settings.ca, false, problems);
  } else if (settings.verify) {
    CHECK(SSL_CTX_set_default_verify_paths(context) == 1);
  }
  if (settings.certificate) {
    use_certificate(context, *settings.certificate, problems);
  }
  SSL_CTX_set_verify(context, settings.verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE,
                     settings.ca ? &verify_with_issuing_cas : nullptr);
  if (!settings.application_protocol.empty()) {
    const std::string form = in_alpn_form(settings.application_protocol);
    CHECK(SSL_CTX_set_alpn_protos(context, reinterpret_cast<const unsigned char*>(form.data()),
                                  static_cast<unsigned>(form.size())) == 0);
  }
}

void TlsContext::note_expiry(ssl_ctx_st* context) {
  const X509* certificate = SSL_CTX_get0_certificate(context);
  std::tm broken_down{};
  if (certificate == nullptr ||
      ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &broken_down) != 1) {
    return;
  }
  not_after_seconds_ = std::min<std::int64_t>(not_after_seconds_, timegm(&broken_down));
}

ByteView TlsContext::key_of(std::string_view psk_identity) const {
  if (keys_ == nullptr) {
    return {};
  }
  const auto found = keys_->find(psk_identity);
  return found == keys_->end() ? ByteView() : ByteView(found->second);
}

ssl_st* TlsContext::new_connection() const {
  SSL* connection = SSL_new(context_.get());
  if (connection == nullptr || !is_client_) {
    return connection;
  }
  if (is_ip_address(host_)) {
    if (checks_host_) {
      X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(connection), host_.c_str());
    }
  } else {
    SSL_set_tlsext_host_name(connection, host_.c_str());
    if (checks_host_) {
      SSL_set1_host(connection, host_.c_str());
    }
  }
  return connection;
}

int TlsContext::choose_certificate(ssl_st* connection, void* self) {
  const char* name = SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name);
  if (name == nullptr) {
    return 1;
  }
  for (const ContextPointer& holder : static_cast<const TlsContext*>(self)->by_name_) {
    SSL_CTX* held = holder.get();
    if (X509_check_host(SSL_CTX_get0_certificate(held), name, 0, 0, nullptr) == 1) {
      STACK_OF(X509)* chain = nullptr;
      SSL_CTX_get0_chain_certs(held, &chain);
      // Without this call, OpenSSL would also keep the listener's certificate if its key is of
      // another type.
      SSL_certs_clear(connection);
      return SSL_use_cert_and_key(connection, SSL_CTX_get0_certificate(held),
                                  SSL_CTX_get0_privatekey(held), chain, 1);
    }
  }
  return 1;
}

// NOLINTNEXTLINE(readability-function-size): the parameters are OpenSSL's.
int TlsContext::choose_protocol(ssl_st* /*connection*/, const unsigned char** chosen,
                                unsigned char* chosen_size, const unsigned char* offered,
                                unsigned offered_size, void* self) {
  const std::string ours =
      in_alpn_form(static_cast<const TlsContext*>(self)->application_protocol_);
  unsigned char* found = nullptr;
  const int outcome = SSL_select_next_proto(
      &found, chosen_size, reinterpret_cast<const unsigned char*>(ours.data()),
      static_cast<unsigned>(ours.size()), offered, offered_size);
  if (outcome != OPENSSL_NPN_NEGOTIATED) {
    return SSL_TLSEXT_ERR_NOACK;  // The client does not offer our protocol; MQTT is used anyway.
  }
  // `found` points into the local `ours`, so the result must point into the client's list instead.
  for (unsigned at = 0; at < offered_size; at += 1U + offered[at]) {
    if (offered[at] == *chosen_size && std::memcmp(offered + at + 1, found, *chosen_size) == 0) {
      *chosen = offered + at + 1;
      return SSL_TLSEXT_ERR_OK;
    }
  }
  return SSL_TLSEXT_ERR_NOACK;
}

}  // namespace godwit::net
