#include "broker/access/authentication/logins.h"

#include "broker/access/authentication/authenticator.h"

namespace godwit::access {

bool can_log_in(const SessionOwner& owner, const PasswordAuthenticator& passwords,
                CertificateNames certificates) {
  if (owner.is_name_ignored) {
    return passwords.ignores_names();
  }
  if (owner.has_grant || passwords.knows(owner.user_name)) {
    return true;
  }
  if (owner.user_name.empty() || certificates == CertificateNames::kNowhere) {
    return false;
  }
  return owner.by_certificate.value_or(certificates == CertificateNames::kHere);
}

}  // namespace godwit::access
