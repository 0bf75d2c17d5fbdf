#include "broker/net/layers/tls/tls_pem.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <string_view>

#include "base/check.h"

namespace godwit::net {
namespace {

OpensslPointer<BIO> reader_of(const std::string& text) {
  return OpensslPointer<BIO>(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

Error problem(const TlsText& text, std::string_view what) {
  return Error{text.name + ": " + std::string(what)};
}

// Returns the end of the error message for a text that lacks the expected objects.
std::string what_it_holds(std::string_view pem) {
  constexpr std::string_view kBegin = "-----BEGIN ";
  constexpr std::size_t kLabelBytesMax = 40;
  const std::size_t at = pem.find(kBegin);
  if (at == std::string_view::npos) {
    return pem.empty() ? "; the file is empty" : "; it has no line -----BEGIN and is not DER";
  }
  std::string_view line = pem.substr(at + kBegin.size());
  line = line.substr(0, line.find('\n'));
  if (line.contains("-----END")) {
    return "; its line ends are lost, for BEGIN and END stand in one line";
  }
  if (at > 0 && pem[at - 1] != '\n') {
    return "; a quote or other text stands in front of -----BEGIN";
  }
  const std::string label(line.substr(0, std::min(line.find('-'), kLabelBytesMax)));
  return "; it begins with a block of the kind " + label +
         (label == "PKCS7" ? ", which `openssl pkcs7 -print_certs -in FILE` converts" : "");
}

// Gives PEM_read_* the password. Without this callback, OpenSSL would prompt on the terminal.
int give_password(char* buffer, int size, int /*writing*/, void* password) {
  const auto& text = *static_cast<const std::string*>(password);
  if (text.empty() || text.size() > static_cast<std::size_t>(size)) {
    return -1;
  }
  std::ranges::copy(text, buffer);
  return static_cast<int>(text.size());
}

// Returns true if reading stopped because no PEM block is left, and false at a broken block.
bool stopped_at_the_end() {
  const unsigned long last = ERR_peek_last_error();
  return ERR_GET_LIB(last) == ERR_LIB_PEM && ERR_GET_REASON(last) == PEM_R_NO_START_LINE;
}

template <class Object, class Read>
Result<std::vector<OpensslPointer<Object>>> parse_all(const TlsText& text, std::string_view kind,
                                                      Read read) {
  const OpensslPointer<BIO> reader = reader_of(text.pem);
  std::vector<OpensslPointer<Object>> found;
  std::string no_password;
  ERR_clear_error();
  while (Object* one = read(reader.get(), nullptr, give_password, &no_password)) {
    found.emplace_back(one);
  }
  if (!stopped_at_the_end()) {
    return fail(problem(text, "a broken " + std::string(kind) + ": " + take_openssl_error()));
  }
  ERR_clear_error();
  if (found.empty()) {
    return fail(
        problem(text, "holds no " + std::string(kind) + " in PEM" + what_it_holds(text.pem)));
  }
  return found;
}

}  // namespace

OpensslPointer<STACK_OF(X509)> stack_of(std::span<OpensslPointer<X509>> certificates) {
  OpensslPointer<STACK_OF(X509)> stack(sk_X509_new_null());
  CHECK(stack != nullptr);
  for (OpensslPointer<X509>& one : certificates) {
    CHECK(sk_X509_push(stack.get(), one.release()) > 0);
  }
  return stack;
}

std::string take_openssl_error() {
  const unsigned long code = ERR_peek_last_error();
  const char* reason = ERR_reason_error_string(code);
  ERR_clear_error();
  return reason != nullptr ? reason : "error " + std::to_string(code);
}

Result<std::vector<OpensslPointer<X509>>> parse_certificates(const TlsText& text) {
  return parse_all<X509>(text, "certificate", PEM_read_bio_X509);
}

Result<std::vector<OpensslPointer<X509>>> parse_bundle(const TlsText& text) {
  return parse_all<X509>(text, "certificate", PEM_read_bio_X509_AUX);
}

Result<std::vector<OpensslPointer<X509_CRL>>> parse_crls(const TlsText& text) {
  return parse_all<X509_CRL>(text, "revocation list", PEM_read_bio_X509_CRL);
}

bool put_leaf_first(std::vector<OpensslPointer<X509>>& chain, EVP_PKEY* key) {
  const auto leaf = std::ranges::find_if(
      chain, [&](const auto& one) { return X509_check_private_key(one.get(), key) == 1; });
  ERR_clear_error();
  if (leaf == chain.begin() || leaf == chain.end()) {
    return false;
  }
  std::iter_swap(chain.begin(), leaf);
  for (auto at = chain.begin(); at + 1 != chain.end(); ++at) {
    const auto issuer = std::find_if(at + 1, chain.end(), [&](const auto& one) {
      return X509_check_issued(one.get(), at->get()) == X509_V_OK;
    });
    if (issuer == chain.end()) {
      break;
    }
    std::iter_swap(at + 1, issuer);
  }
  return true;
}

Result<OpensslPointer<EVP_PKEY>> parse_key(const TlsText& text, const std::string& password) {
  const OpensslPointer<BIO> reader = reader_of(text.pem);
  std::string its_password = password;
  ERR_clear_error();
  OpensslPointer<EVP_PKEY> key(
      PEM_read_bio_PrivateKey(reader.get(), nullptr, give_password, &its_password));
  std::ranges::fill(its_password, '\0');
  if (key != nullptr) {
    ERR_clear_error();
    return key;
  }
  const bool encrypted = text.pem.contains("ENCRYPTED");
  const std::string why = take_openssl_error();
  if (encrypted) {
    return fail(problem(text, password.empty() ? "the key is encrypted; give its key_password"
                                               : "the key does not open with this key_password"));
  }
  return fail(problem(
      text, "holds no private key in PEM that can be used: " + why + what_it_holds(text.pem)));
}

}  // namespace godwit::net
