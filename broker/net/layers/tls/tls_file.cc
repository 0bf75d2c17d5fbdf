#include "broker/net/layers/tls/tls_file.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include <algorithm>
#include <array>
#include <ctime>

#include "base/check.h"
#include "base/encoding/plain_text.h"
#include "broker/net/layers/tls/tls_pem.h"

namespace godwit::net {
namespace {

template <class Write>
std::string written_as_pem(Write write) {
  const OpensslPointer<BIO> memory(BIO_new(BIO_s_mem()));
  CHECK(memory != nullptr);
  if (write(memory.get()) <= 0) {
    return {};
  }
  char* data = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &data);
  return {data, static_cast<std::size_t>(size)};
}

const unsigned char* der_data(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// Returns the length of the object with which the bytes begin, or 0 if it is of another kind.
template <auto Read, auto Free>
std::size_t der_length(std::string_view bytes) {
  const unsigned char* at = der_data(bytes);
  auto* object = Read(nullptr, &at, static_cast<long>(bytes.size()));
  ERR_clear_error();
  if (object == nullptr) {
    return 0;
  }
  Free(object);
  return static_cast<std::size_t>(at - der_data(bytes));
}

struct DerKind {
  const char* label;
  std::size_t (*length)(std::string_view bytes);
};

constexpr std::array kDerKinds = {
    DerKind{PEM_STRING_X509, der_length<d2i_X509, X509_free>},
    DerKind{PEM_STRING_X509_CRL, der_length<d2i_X509_CRL, X509_CRL_free>},
    DerKind{PEM_STRING_X509_REQ, der_length<d2i_X509_REQ, X509_REQ_free>},
    DerKind{PEM_STRING_PKCS8, der_length<d2i_X509_SIG, X509_SIG_free>}};

// Consumes the first object and returns it as PEM, or returns an empty text if there is none.
std::string take_der_object(std::string_view& bytes) {
  for (const DerKind& kind : kDerKinds) {
    if (const std::size_t length = kind.length(bytes); length > 0) {
      const unsigned char* data = der_data(bytes);
      bytes.remove_prefix(length);
      return written_as_pem([&](BIO* out) {
        return PEM_write_bio(out, kind.label, "", data, static_cast<long>(length));
      });
    }
  }
  const unsigned char* at = der_data(bytes);
  const OpensslPointer<EVP_PKEY> key(
      d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(bytes.size())));
  ERR_clear_error();
  if (key == nullptr) {
    return {};
  }
  bytes.remove_prefix(static_cast<std::size_t>(at - der_data(bytes)));
  return written_as_pem([&](BIO* out) {
    return PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  });
}

std::string date_text(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return fmt::format("{}-{:02}-{:02} {:02}:{:02} UTC", parts.tm_year + 1900, parts.tm_mon + 1,
                     parts.tm_mday, parts.tm_hour, parts.tm_min);
}

// Returns the end of a warning, or an empty text if the dates are valid. A list may lack `last`.
std::string date_fault(const ASN1_TIME* first, const ASN1_TIME* last, std::time_t now) {
  if (last != nullptr && X509_cmp_time(last, &now) < 0) {
    return "has expired on " + date_text(last);
  }
  if (X509_cmp_time(first, &now) > 0) {
    return "is not yet valid; it begins on " + date_text(first) + ", so check the clock";
  }
  return {};
}

std::string name_text(const X509_NAME* name) {
  std::array<char, 128> text{};
  X509_NAME_oneline(name, text.data(), static_cast<int>(text.size()));
  return text.data();
}

// The stack is empty if the text is broken.
OpensslPointer<STACK_OF(X509)> certificate_stack(const TlsText& text) {
  auto certificates = parse_certificates(text);
  return certificates ? stack_of(*certificates) : stack_of({});
}

}  // namespace

Result<std::optional<std::string>> pem_of_der(std::string_view bytes, const std::string& name) {
  constexpr char kSequence = 0x30;
  if (!bytes.starts_with(kSequence) || bytes.contains("-----BEGIN")) {
    return std::nullopt;
  }
  if (der_length<d2i_PKCS12, PKCS12_free>(bytes) > 0) {
    return fail(
        Error{fmt::format("{0}: is a PKCS #12 bundle; `openssl pkcs12 -in {0} -nodes -out "
                          "bundle.pem` converts it to PEM",
                          name)});
  }
  if (der_length<d2i_PKCS7, PKCS7_free>(bytes) > 0) {
    return fail(
        Error{fmt::format("{0}: is a PKCS #7 bundle; `openssl pkcs7 -inform DER -in {0} "
                          "-print_certs -out chain.pem` converts it to PEM",
                          name)});
  }
  std::string pem;
  while (bytes.starts_with(kSequence)) {
    const std::string block = take_der_object(bytes);
    if (block.empty()) {
      break;
    }
    pem += block;
  }
  if (pem.empty()) {
    return std::nullopt;
  }
  if (bytes.find_first_not_of("\r\n") != std::string_view::npos) {
    return fail(Error{name + ": begins as DER, but the rest of it is broken"});
  }
  return pem;
}

std::string tidy_pem(std::string_view text) {
  constexpr std::string_view kDashes = "-----";
  std::string tidy;
  bool is_behind_header = false;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    std::size_t taken = std::min(line.size() + 1, text.size());
    if (without_blanks(line).starts_with("-----END")) {
      if (const std::size_t at = line.find("----------BEGIN"); at != std::string_view::npos) {
        taken = at + kDashes.size();
        line = line.substr(0, taken);
      }
    }
    text.remove_prefix(taken);
    line = without_blanks(line);
    // An encrypted key of the old form has headers, which an empty line ends.
    if (!line.empty() || is_behind_header) {
      tidy.append(line).append("\n");
    }
    is_behind_header = line.starts_with("DEK-Info:");
  }
  return tidy;
}

std::string chain_with_leaf_first(const TlsCertificate& certificate) {
  auto chain = parse_certificates(certificate.chain);
  const auto key = parse_key(certificate.key, certificate.key_password);
  if (!chain || !key || !put_leaf_first(*chain, key->get())) {
    return certificate.chain.pem;
  }
  std::string pem;
  for (const OpensslPointer<X509>& one : *chain) {
    pem += written_as_pem([&](BIO* out) { return PEM_write_bio_X509(out, one.get()); });
  }
  return pem;
}

std::vector<std::string> date_warnings(const TlsText& text, std::int64_t now_seconds) {
  std::vector<std::string> warnings;
  const auto warn = [&](std::string_view what, const X509_NAME* name, const std::string& fault) {
    if (!fault.empty() && warnings.size() < kDateWarningsMax) {
      warnings.push_back(fmt::format("{}: the {} {} {}", text.name, what, name_text(name), fault));
    }
  };
  if (const auto certificates = parse_certificates(text)) {
    for (const OpensslPointer<X509>& one : *certificates) {
      warn("certificate", X509_get_subject_name(one.get()),
           date_fault(X509_get0_notBefore(one.get()), X509_get0_notAfter(one.get()), now_seconds));
    }
  }
  if (const auto lists = parse_crls(text)) {
    for (const OpensslPointer<X509_CRL>& one : *lists) {
      warn("revocation list of", X509_CRL_get_issuer(one.get()),
           date_fault(X509_CRL_get0_lastUpdate(one.get()), X509_CRL_get0_nextUpdate(one.get()),
                      now_seconds));
    }
  }
  return warnings;
}

std::optional<std::string> issuer_warning(const TlsText& chain, const TlsText& authorities) {
  const auto shown = certificate_stack(chain);
  const auto trusted = certificate_stack(authorities);
  const OpensslPointer<X509_STORE_CTX> check(X509_STORE_CTX_new());
  CHECK(check != nullptr);
  CHECK(X509_STORE_CTX_init(check.get(), nullptr, sk_X509_value(shown.get(), 0), shown.get()) == 1);
  X509_STORE_CTX_set0_trusted_stack(check.get(), trusted.get());
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
  const bool is_trusted = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  if (is_trusted) {
    return std::nullopt;
  }
  return fmt::format("{}: a peer that trusts {} refuses this certificate: {}", chain.name,
                     authorities.name,
                     X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get())));
}

}  // namespace godwit::net
