#include "broker/node/admin/current_logins.h"

#include <utility>

#include "broker/config/listener_kind.h"

namespace godwit::node {
namespace {

access::CertificateNames certificate_names_of(const config::Config& config) {
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    for (const config::ListenerConfig& listener : config.listeners.*kind.list) {
      if (kind.tls && (listener.tls.identity != config::CertificateIdentity::kNone ||
                       !listener.tls.psk_file.empty())) {
        return access::CertificateNames::kHere;
      }
    }
  }
  return config.cluster.members.empty() ? access::CertificateNames::kNowhere
                                        : access::CertificateNames::kPerhapsElsewhere;
}

}  // namespace

CurrentLogins::CurrentLogins(const config::Config& config,
                             std::shared_ptr<const access::Authenticators> authenticators)
    : is_alone_(config.cluster.members.empty()),
      certificates_(certificate_names_of(config)),
      authenticators_(std::move(authenticators)) {}

std::shared_ptr<const access::Authenticators> CurrentLogins::authenticators() const {
  const std::lock_guard lock(mutex_);
  return authenticators_;
}

void CurrentLogins::replace(std::shared_ptr<const access::Authenticators> authenticators) {
  const std::lock_guard lock(mutex_);
  if (authenticators_->passwords.knows("") && !authenticators->passwords.knows("")) {
    removals_.emplace();
  }
  authenticators_.swap(authenticators);  // The old authenticators are freed outside the lock.
}

bool CurrentLogins::can_log_in(const access::SessionOwner& owner) const {
  return access::can_log_in(owner, authenticators()->passwords, certificates_);
}

bool CurrentLogins::is_removed(const access::SessionOwner& owner) const {
  if (can_log_in(owner)) {
    return false;
  }
  const std::lock_guard lock(mutex_);
  return is_alone_ || removals_.contains(owner.user_name);
}

void CurrentLogins::note_removal(const std::string& user_name) {
  const std::lock_guard lock(mutex_);
  if (removals_.size() < kRemovalsMax) {
    removals_.insert(user_name);
  }
}

}  // namespace godwit::node
