#include "broker/login/kinds/fetch/files.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <memory>
#include <tuple>

#include "base/encoding/hex.h"
#include "base/os/user_file.h"
#include "broker/access/crypto/sha256.h"

namespace godwit::fetch {
namespace {

constexpr std::size_t kPemBytesMax = std::size_t{1} << 20U;
constexpr std::size_t kSecretBytesMax = std::size_t{16} << 10U;

using Certificate = std::unique_ptr<X509, void (*)(X509*)>;

std::unique_ptr<BIO, int (*)(BIO*)> stream_of(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free};
}

int no_password(char* /*buffer*/, int /*size*/, int /*is_writing*/, void* /*state*/) { return -1; }

// Returns null if the text has no certificate, or has a damaged one.
Certificate first_certificate(const std::string& text) {
  const auto stream = stream_of(text);
  const auto next = [&] {
    return Certificate(PEM_read_bio_X509_AUX(stream.get(), nullptr, no_password, nullptr),
                       X509_free);
  };
  Certificate first = next();
  while (next() != nullptr) {
  }
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) {
    first.reset();
  }
  ERR_clear_error();
  return first;
}

bool is_pair(const transfer::Tls& texts) {
  const Certificate certificate = first_certificate(texts.certificate);
  const std::unique_ptr<EVP_PKEY, void (*)(EVP_PKEY*)> key(
      PEM_read_bio_PrivateKey(stream_of(texts.key).get(), nullptr, no_password, nullptr),
      EVP_PKEY_free);
  const bool fits = certificate && key && X509_check_private_key(certificate.get(), key.get()) == 1;
  ERR_clear_error();
  return fits;
}

Result<std::string> read_named(std::string_view option, const std::string& path,
                               std::size_t bytes_max) {
  auto text = path.empty() ? Result<std::string>() : os::read_text_file(path, bytes_max);
  if (!text) {
    return fail(Error{fmt::format("{} {}", option, text.error().text)});
  }
  return text;
}

}  // namespace

Result<transfer::Tls> read_tls_files(const login::Definition& definition) {
  transfer::Tls texts;
  for (const auto& [option, path, into] :
       {std::tuple("ca_file", &definition.ca_file, &texts.authorities),
        std::tuple("certificate_file", &definition.certificate_file, &texts.certificate),
        std::tuple("certificate_key_file", &definition.certificate_key_file, &texts.key)}) {
    auto text = read_named(option, *path, kPemBytesMax);
    if (!text) {
      return fail(text.error());
    }
    *into = std::move(*text);
  }
  if (!definition.ca_file.empty() && first_certificate(texts.authorities) == nullptr) {
    return fail(Error{"ca_file " + definition.ca_file + ": must hold certificates in PEM"});
  }
  if (!(definition.certificate_file + definition.certificate_key_file).empty() && !is_pair(texts)) {
    return fail(Error{
        "certificate_file and certificate_key_file must be a pair in PEM without a password"});
  }
  return texts;
}

Result<std::string> read_secret(std::string_view option, const std::string& path) {
  auto text = read_named(option, path, kSecretBytesMax);
  if (!text || path.empty()) {
    return text;
  }
  text->erase(text->find_last_not_of('\n') + 1);
  if (text->empty() || std::ranges::any_of(*text, [](unsigned char one) { return one < ' '; })) {
    return fail(
        Error{fmt::format("{} {}: must hold one line without control characters", option, path)});
  }
  return text;
}

std::string digest_of(const transfer::Tls& texts, std::string_view secret) {
  return to_hex(crypto::OpensslSha256().hash(as_bytes(fmt::format(
      "{}\n\n{}\n\n{}\n\n{}", texts.authorities, texts.certificate, texts.key, secret))));
}

}  // namespace godwit::fetch
