#include "broker/access/authentication/authenticator.h"

#include <string_view>
#include <utility>

#include "broker/access/passwords/drawn_secret.h"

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
    : users_(std::move(file), ports.sha256), ports_(ports), anonymous_(anonymous) {}

PasswordAuthenticator PasswordAuthenticator::with(StoredUsers stored, Anonymous anonymous) const {
  PasswordAuthenticator other = *this;
  other.users_ = users_.with(std::move(stored));
  other.anonymous_ = anonymous;
  return other;
}

bool PasswordAuthenticator::verify(std::string_view hash, std::string_view password) const {
  const auto verifier = ScramVerifier::parse(hash);
  return verifier ? verifier->fits(password, ports_.sha256) : ports_.hasher.verify(hash, password);
}

bool PasswordAuthenticator::is_slow(const Credentials& credentials) const {
  return anonymous_ != Anonymous::kEverybody && credentials.certificate_name.empty() &&
         !user_name_of(credentials).empty() && credentials.password &&
         !fits_drawn_hash(users_.hash(*credentials.user_name),
                          as_text(credentials.password->view()), ports_.sha256);
}

Digest256 PasswordAuthenticator::fingerprint(const Credentials& credentials,
                                             const Digest256& key) const {
  const std::string_view user_name = user_name_of(credentials);
  const std::string hash = users_.hash(user_name);
  const Digest256 key_of_line =
      ports_.sha256.hmac(key, as_bytes(hash.empty() ? user_name : std::string_view(hash)));
  return ports_.sha256.hmac(key_of_line, credentials.password->view());
}

bool PasswordAuthenticator::knows(std::string_view user_name) const {
  return user_name.empty() ? anonymous_ != Anonymous::kNobody : !users_.hash(user_name).empty();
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
  const std::string hash = users_.hash(user_name);
  const std::string_view password = as_text(credentials.password->view());
  if (!fits_drawn_hash(hash, password, ports_.sha256)) {
    const bool has_password = !hash.empty() && !hash.starts_with(kDrawnPrefix);
    const std::string stand_in = users_.stand_in_hash(user_name);
    if (!verify(has_password ? hash : stand_in, password) || !has_password) {
      return {.verdict = AuthenticationVerdict::kBadCredentials};
    }
  }
  return {.verdict = AuthenticationVerdict::kAccepted,
          .principal = {TenantId{}, std::string(user_name)}};
}

}  // namespace godwit::access
