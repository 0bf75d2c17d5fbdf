#include "broker/app/node/admin/current_logins.h"

#include <utility>

#include "broker/app/config/listener_kind.h"

namespace godwit::app {
namespace {

access::CertificateNames certificate_names_of(const Config& config) {
  for (const ListenerKind& kind : kListenerKinds) {
    for (const ListenerConfig& listener : config.listeners.*kind.list) {
      if (kind.tls && listener.tls.identity != CertificateIdentity::kNone) {
        return access::CertificateNames::kHere;
      }
    }
  }
  return config.cluster.members.empty() ? access::CertificateNames::kNowhere
                                        : access::CertificateNames::kPerhapsElsewhere;
}

}  // namespace

CurrentLogins::CurrentLogins(const Config& config,
                             std::shared_ptr<const access::Authenticators> authenticators)
    : certificates_(certificate_names_of(config)), authenticators_(std::move(authenticators)) {}

std::shared_ptr<const access::Authenticators> CurrentLogins::authenticators() const {
  const std::lock_guard lock(mutex_);
  return authenticators_;
}

void CurrentLogins::replace(std::shared_ptr<const access::Authenticators> authenticators) {
  const std::lock_guard lock(mutex_);
  authenticators_.swap(authenticators);  // The old authenticators are freed outside the lock.
}

bool CurrentLogins::can_log_in(const access::SessionOwner& owner) const {
  return access::can_log_in(owner, authenticators()->passwords, certificates_);
}

}  // namespace godwit::app
