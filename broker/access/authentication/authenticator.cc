#include "broker/access/authentication/authenticator.h"

#include <string_view>
#include <utility>

namespace godwit::access {
namespace {

std::string_view user_name_of(const Credentials& credentials) {
  return credentials.user_name ? std::string_view(*credentials.user_name) : std::string_view();
}

AuthenticationResult by_certificate(const std::string& name, std::string_view user_name) {
  if (!user_name.empty() && user_name != name) {
    return {.verdict = AuthenticationVerdict::kBadCredentials};
  }
  return {.verdict = AuthenticationVerdict::kAccepted, .principal = {TenantId{}, name}};
}

}  // namespace

PasswordAuthenticator::PasswordAuthenticator(PasswordFile file, const Ports& ports,
                                             Anonymous anonymous)
    : file_(std::move(file)),
      stand_ins_(file_, ports.sha256),
      ports_(ports),
      anonymous_(anonymous) {}

bool PasswordAuthenticator::verify(std::string_view hash, std::string_view password) const {
  const auto verifier = ScramVerifier::parse(hash);
  return verifier ? verifier->fits(password, ports_.sha256) : ports_.hasher.verify(hash, password);
}

bool PasswordAuthenticator::is_slow(const Credentials& credentials) const {
  return anonymous_ != Anonymous::kEverybody && credentials.certificate_name.empty() &&
         !user_name_of(credentials).empty() && credentials.password;
}

Digest256 PasswordAuthenticator::fingerprint(const Credentials& credentials,
                                             const Digest256& key) const {
  const std::string_view user_name = user_name_of(credentials);
  const std::string* hash = file_.find(user_name);
  const Digest256 key_of_line =
      ports_.sha256.hmac(key, as_bytes(hash != nullptr ? std::string_view(*hash) : user_name));
  return ports_.sha256.hmac(key_of_line, credentials.password->view());
}

bool PasswordAuthenticator::knows(std::string_view user_name) const {
  return user_name.empty() ? anonymous_ != Anonymous::kNobody : file_.find(user_name) != nullptr;
}

AuthenticationResult PasswordAuthenticator::authenticate(const Credentials& credentials) const {
  const std::string_view user_name = user_name_of(credentials);
  if (!credentials.certificate_name.empty()) {
    return by_certificate(credentials.certificate_name, user_name);
  }
  if (anonymous_ == Anonymous::kEverybody) {
    return {.verdict = AuthenticationVerdict::kAccepted};
  }
  if (user_name.empty()) {
    if (credentials.password) {
      return {.verdict = AuthenticationVerdict::kBadCredentials};
    }
    return {.verdict = anonymous_ == Anonymous::kWithoutName
                           ? AuthenticationVerdict::kAccepted
                           : AuthenticationVerdict::kNotAuthorized};
  }
  if (!credentials.password) {
    return {.verdict = AuthenticationVerdict::kBadCredentials};
  }
  const std::string* hash = file_.find(user_name);
  const bool fits = verify(hash != nullptr ? *hash : stand_ins_.hash(user_name),
                           as_text(credentials.password->view()));
  if (hash == nullptr || !fits) {
    return {.verdict = AuthenticationVerdict::kBadCredentials};
  }
  return {.verdict = AuthenticationVerdict::kAccepted,
          .principal = {TenantId{}, std::string(user_name)}};
}

}  // namespace godwit::access
