#include "broker/net/layers/tls/tls_identity.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <array>
#include <string_view>

#include "base/encoding/base64.h"
#include "base/encoding/hex.h"
#include "broker/access/bans.h"
#include "broker/mqtt/text/utf8.h"
#include "broker/net/layers/tls/openssl_pointers.h"
#include "broker/net/layers/tls/tls_psk.h"

namespace godwit::net {
namespace {

std::string checked(std::string_view name) {
  // An embedded NUL would let a certificate pose as another user's certificate.
  if (name.size() > kCertificateNameBytesMax || mqtt::find_invalid_utf8(name)) {
    return {};
  }
  return std::string(name);
}

std::string common_name(const X509* certificate) {
  const X509_NAME* subject = X509_get_subject_name(certificate);
  const int first = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (first < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, first) >= 0) {
    return {};
  }
  const ASN1_STRING* value = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, first));
  unsigned char* text = nullptr;
  const int size = ASN1_STRING_to_UTF8(&text, value);
  if (size < 0) {
    return {};
  }
  std::string name = checked({reinterpret_cast<const char*>(text), static_cast<std::size_t>(size)});
  OPENSSL_free(text);
  return name;
}

std::string alternative_name(const X509* certificate, int kind) {
  const OpensslPointer<GENERAL_NAMES> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != kind) {
      continue;
    }
    // DNS, mail and URI are all IA5 strings.
    const ASN1_STRING* value = name->d.ia5;
    return checked({reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
                    static_cast<std::size_t>(ASN1_STRING_length(value))});
  }
  return {};
}

unsigned long issuer_hash(const X509_NAME* issuer) {
  return X509_NAME_hash_ex(issuer, nullptr, nullptr, nullptr);
}

std::string certificate_id(unsigned long issuer, const ASN1_INTEGER* serial) {
  const ByteView number(reinterpret_cast<const std::byte*>(ASN1_STRING_get0_data(serial)),
                        static_cast<std::size_t>(ASN1_STRING_length(serial)));
  const char* sign = ASN1_STRING_type(serial) == V_ASN1_NEG_INTEGER ? "-" : "";
  return access::parse_certificate_id(fmt::format("{:08x}:{}0{}", issuer, sign, to_hex(number)))
      .value();
}

}  // namespace

std::string certificate_name(const X509* certificate, CertificateIdentity kind) {
  switch (kind) {
    case CertificateIdentity::kCommonName:
      return common_name(certificate);
    case CertificateIdentity::kSanDns:
      return alternative_name(certificate, GEN_DNS);
    case CertificateIdentity::kSanEmail:
      return alternative_name(certificate, GEN_EMAIL);
    case CertificateIdentity::kSanUri:
      return alternative_name(certificate, GEN_URI);
    case CertificateIdentity::kNone:
      break;
  }
  return {};
}

std::string proven_name(const SSL* connection, CertificateIdentity kind) {
  const X509* shown = SSL_get0_peer_certificate(connection);
  if (shown == nullptr) {
    return std::string(psk_identity(connection));
  }
  return SSL_get_verify_result(connection) == X509_V_OK ? certificate_name(shown, kind) : "";
}

std::string proven_chain(const SSL* connection) {
  std::string chain;
  if (SSL_is_server(connection) != 1 || SSL_get0_peer_certificate(connection) == nullptr) {
    return chain;
  }
  void* kept = nullptr;
  std::size_t size = 0;
  SSL_SESSION_get0_ticket_appdata(SSL_get_session(connection), &kept, &size);
  if (size > 0) {
    return {static_cast<const char*>(kept), size};
  }
  const STACK_OF(X509)* verified = SSL_get0_verified_chain(connection);
  for (int i = 0; i < sk_X509_num(verified); ++i) {
    const X509* one = sk_X509_value(verified, i);
    chain.append(i == 0 ? "" : " ")
        .append(
            certificate_id(issuer_hash(X509_get_issuer_name(one)), X509_get0_serialNumber(one)));
  }
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  if (!chain.empty() && X509_digest(SSL_get0_peer_certificate(connection), EVP_sha256(),
                                    digest.data(), nullptr) == 1) {
    chain.append(access::kThumbprintMark).append(to_base64(std::as_bytes(std::span(digest))));
  }
  return chain;
}

int keep_chain_in_ticket(SSL* connection, void* /*unused*/) {
  const std::string chain = proven_chain(connection);
  return SSL_SESSION_set1_ticket_appdata(SSL_get_session(connection), chain.data(), chain.size());
}

void add_revoked_ids(X509_CRL* list, std::vector<std::string>& ids) {
  const unsigned long issuer = issuer_hash(X509_CRL_get_issuer(list));
  const STACK_OF(X509_REVOKED)* entries = X509_CRL_get_REVOKED(list);
  for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
    const X509_REVOKED* entry = sk_X509_REVOKED_value(entries, i);
    auto* reason = static_cast<ASN1_ENUMERATED*>(
        X509_REVOKED_get_ext_d2i(entry, NID_crl_reason, nullptr, nullptr));
    if (reason == nullptr || ASN1_ENUMERATED_get(reason) != CRL_REASON_REMOVE_FROM_CRL) {
      ids.push_back(certificate_id(issuer, X509_REVOKED_get0_serialNumber(entry)));
    }
    ASN1_ENUMERATED_free(reason);
  }
}

bool lacks_name(const SSL* connection, CertificateIdentity kind) {
  const X509* shown = SSL_get0_peer_certificate(connection);
  return shown != nullptr && kind != CertificateIdentity::kNone &&
         certificate_name(shown, kind).empty();
}

const char* take_failure(const SSL* connection) {
  const long verified = SSL_get_verify_result(connection);
  const char* reason = verified == X509_V_OK ? ERR_reason_error_string(ERR_peek_last_error())
                                             : X509_verify_cert_error_string(verified);
  ERR_clear_error();
  return reason != nullptr ? reason : "protocol error";
}

}  // namespace godwit::net
