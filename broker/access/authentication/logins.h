// Logins says whether the owner of a session can still log in. If not, the session ends when
// another user connects with its client id (P-17).
//
// Any thread may call it. It is called when a user has logged in, when two different users use the
// same client id, and for a will.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace godwit::access {

class PasswordAuthenticator;

struct SessionOwner {
  std::string_view user_name;  // It is empty for an anonymous owner.
  // True if a client certificate has ever proven the name; empty if an old store does not say.
  std::optional<bool> by_certificate;
  // The owner is anonymous only because the broker ignored the name that its client sent.
  bool is_name_ignored = false;
  bool has_grant = false;  // An authenticator has accepted the owner, who so never counts as gone.
};

// Fronts and shards use this port to ask about the users that are configured now.
class Logins {
 public:
  virtual ~Logins() = default;
  [[nodiscard]] virtual bool can_log_in(const SessionOwner& owner) const = 0;
  // Returns true if the owner cannot log in, and is not just a user that only other nodes know.
  [[nodiscard]] virtual bool is_removed(const SessionOwner& owner) const {
    return !can_log_in(owner);
  }
  // Says whether a tenant may have one more persistent session, and then counts that. Only the
  // thread of the shard server calls it.
  [[nodiscard]] virtual bool admit_session(std::string_view /*tenant*/) const { return true; }
};

// Says where listeners take user names from client certificates.
enum class CertificateNames : std::uint8_t {
  kNowhere,
  kPerhapsElsewhere,  // This node has no such listener, but another node of its cluster may.
  kHere,
};

// The broker does not know which certificates were issued. So an owner who may have a certificate
// keeps the session for as long as a listener may accept that certificate.
[[nodiscard]] bool can_log_in(const SessionOwner& owner, const PasswordAuthenticator& passwords,
                              CertificateNames certificates);

}  // namespace godwit::access
