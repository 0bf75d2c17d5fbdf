// Reads the password file, the rules file and the tokens file.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/telemetry/log.h"
#include "broker/access/authentication/authenticators.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/rules/policy.h"
#include "broker/admin/tokens.h"
#include "broker/config/config.h"
#include "broker/config/sources/setting.h"

namespace godwit::config {

struct Access {
  access::PasswordFile users;  // These include access.first_user.
  std::shared_ptr<const access::Policy> policy;
  std::optional<std::string> rules;  // Source text of `policy`; unset allows everything.
  bool password_file_is_readable_by_others = false;
  bool password_file_has_first_user = false;
};

// Loads both files and reports all their mistakes at once. Without a rules file an admitted client
// may do everything, except that the front reserves $SYS for itself.
[[nodiscard]] Result<Access, Problems> load_access(const AccessConfig& config);

inline constexpr std::size_t kTokensFileBytesMax = std::size_t{1} << 20U;
// Returns the tokens of both files. An empty path has none.
[[nodiscard]] Result<admin::Tokens, Problems> load_tokens(const HttpConfig& config);

// Authentication needs these services. They outlive the authenticators that use them.
struct AuthenticatorPorts {
  const access::PasswordHasher& hasher;
  const access::Sha256& sha256;
  std::function<void(std::span<std::byte>)> fill_random;
  const Log& log;
};

[[nodiscard]] access::Anonymous anonymous_of(const AccessConfig& config, bool has_stored_users);

// The result offers SCRAM if at least one user has a verifier.
[[nodiscard]] std::shared_ptr<const access::Authenticators> make_authenticators(
    const access::PasswordFile& users, const AccessConfig& config, const AuthenticatorPorts& ports);
// Puts stored users before those of a file, in constant time. If any name is stored, the result
// checks names even without a password file and without users, so that a removed user stays out.
[[nodiscard]] std::shared_ptr<const access::Authenticators> with_stored_users(
    std::shared_ptr<const access::Authenticators> of_file, const access::StoredUsers& stored,
    const AccessConfig& config, const AuthenticatorPorts& ports);

}  // namespace godwit::config
