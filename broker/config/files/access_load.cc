#include "broker/config/files/access_load.h"

#include <algorithm>
#include <utility>

#include "base/os/user_file.h"
#include "broker/access/authentication/scram_sha256.h"
#include "broker/access/crypto/password_hasher.h"
#include "broker/access/passwords/password_limits.h"
#include "broker/config/files/hash_renewal.h"
#include "broker/config/options/first_user.h"
#include "broker/config/sources/mosquitto_hint.h"

namespace godwit::config {
namespace {

constexpr std::size_t kRulesFileBytesMax = std::size_t{64} << 20U;

void load_users(const std::string& file, Access& access, Problems& problems) {
  const Result<std::string> text = os::read_text_file(file, access::kPasswordFileBytesMax);
  if (!text) {
    problems.push_back(text.error());
    return;
  }
  auto users = access::PasswordFile::parse(*text, file);
  if (!users) {
    add_problems(or_mosquitto_hint(users.error(), *text, file), problems);
    return;
  }
  access.users = std::move(*users);
  access.password_file_is_readable_by_others = os::readable_by_others(file);
}

// The hash never leaves the process, which knows the password anyway. Its salt is fixed, so that a
// reload sees no change and all nodes derive the same stand-ins for unknown users.
void add_first_user(const FirstUser& user, Access& access, Problems& problems) {
  constexpr std::string_view kSalt = "godwit-first-user";
  if (access.users.find(user.name) != nullptr) {
    access.password_file_has_first_user = true;
    return;
  }
  const auto hash = crypto::Argon2PasswordHasher().hash_with_salt(user.password, as_bytes(kSalt));
  if (!hash) {
    problems.push_back(Error{"access.first_user: " + hash.error().text});
    return;
  }
  access.users.set(user.name, *hash);
}

void load_rules(const std::string& file, Access& access, Problems& problems) {
  const Result<std::string> text = os::read_text_file(file, kRulesFileBytesMax);
  if (!text) {
    problems.push_back(text.error());
    return;
  }
  auto policy = access::Policy::parse(*text, file);
  if (!policy) {
    add_problems(or_mosquitto_hint(policy.error(), *text, file), problems);
    return;
  }
  access.policy = std::move(*policy);
  access.rules = *text;
}

// `hasher` keeps the hasher of `passwords` alive for as long as the result lives.
std::shared_ptr<const access::Authenticators> add_methods(access::PasswordAuthenticator passwords,
                                                          std::shared_ptr<const void> hasher,
                                                          const AuthenticatorPorts& ports) {
  access::AuthenticationMethods::List methods;
  if (passwords.users().has_verifiers()) {
    methods.push_back(std::make_unique<access::ScramSha256>(
        passwords.users(), access::ScramSha256::Ports{ports.sha256, ports.fill_random}));
  }
  const auto both =
      std::make_shared<std::pair<std::shared_ptr<const void>, access::Authenticators>>(
          std::move(hasher),
          access::Authenticators{std::move(passwords),
                                 access::AuthenticationMethods(std::move(methods))});
  return {both, &both->second};
}

}  // namespace

access::Anonymous anonymous_of(const AccessConfig& config, bool has_stored_users) {
  if (!config.allow_anonymous) {
    return access::Anonymous::kNobody;
  }
  const bool has_users = has_stored_users || !config.password_file.empty() ||
                         !config.first_user.empty() || config.has_authenticators_for_clients();
  return has_users ? access::Anonymous::kWithoutName : access::Anonymous::kEverybody;
}

std::shared_ptr<const access::Authenticators> make_authenticators(const access::PasswordFile& users,
                                                                  const AccessConfig& config,
                                                                  const AuthenticatorPorts& ports) {
  const auto hasher =
      std::make_shared<RenewingHasher>(ports.hasher, config.password_file, users, ports.log);
  return add_methods({users, {*hasher, ports.sha256}, anonymous_of(config, false)}, hasher, ports);
}

std::shared_ptr<const access::Authenticators> with_stored_users(
    std::shared_ptr<const access::Authenticators> of_file, const access::StoredUsers& stored,
    const AccessConfig& config, const AuthenticatorPorts& ports) {
  auto passwords = of_file->passwords.with(stored, anonymous_of(config, stored.size() > 0));
  return add_methods(std::move(passwords), std::move(of_file), ports);
}

Result<admin::Tokens, Problems> load_tokens(const HttpConfig& config) {
  admin::Tokens tokens;
  Problems problems;
  for (const auto& [file, only] : {std::pair(config.tokens_file, std::optional<admin::Role>()),
                                   {config.backup_tokens_file, admin::Role::kBackup}}) {
    const auto text = file.empty() ? std::string() : os::read_text_file(file, kTokensFileBytesMax);
    std::ranges::move(text ? tokens.add(*text, file, only) : Problems{text.error()},
                      std::back_inserter(problems));
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return tokens;
}

Result<Access, Problems> load_access(const AccessConfig& config) {
  Access access;
  Problems problems;
  if (!config.password_file.empty()) {
    load_users(config.password_file, access, problems);
  }
  if (!config.first_user.empty()) {
    add_first_user(FirstUser::of(config.first_user), access, problems);
  }
  if (config.rules_file.empty()) {
    access.policy = access::Policy::allow_all();
  } else {
    load_rules(config.rules_file, access, problems);
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return access;
}

}  // namespace godwit::config
