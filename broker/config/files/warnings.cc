#include "broker/config/files/warnings.h"

#include <fmt/format.h>

#include <algorithm>

#include <cstdio>

#include "base/encoding/plain_text.h"
#include "broker/access/lines.h"
#include "broker/access/rules/rule_parser.h"
#include "broker/config/files/hash_renewal.h"
#include "broker/config/files/listener_warnings.h"
#include "broker/config/sources/sizing.h"
#include "broker/connector/checks.h"
#include "broker/login/checks.h"
#include "broker/outbound/reader/files.h"

namespace godwit::config {
namespace {

std::vector<std::string> connector_warnings(const Config& config) {
  if (config.connectors.empty() || config.storage.enabled || config.cluster.is_edge()) {
    return {};
  }
  return {"storage.enabled is false, so a restart loses the messages that wait for connectors"};
}

std::vector<std::string> authenticator_warnings(const Config& config) {
  std::vector<std::string> warnings;
  for (const login::Definition& one : config.access.authenticators) {
    if (const auto risk = login::unprotected_server(one)) {
      warnings.push_back(
          fmt::format("authenticator {}: {} {}", one.name, risk->option, risk->text));
    }
    if (!one.roles_claim.empty() && config.access.rules_file.empty() &&
        config.access.serves_clients(one)) {
      warnings.push_back(
          fmt::format("authenticator {}: without access.rules_file, a token without rules may do "
                      "everything, whatever its roles",
                      one.name));
    }
    for (const std::string& text : reader::exposures_of(login::files_of(one))) {
      warnings.push_back(fmt::format("authenticator {}: {}", one.name, text));
    }
  }
  return warnings;
}

std::vector<std::string> exposed_connector_files(const Config& config) {
  std::vector<std::string> warnings;
  for (const connector::Definition& one : config.connectors) {
    for (const std::string& text : reader::exposures_of(connector::files_of(one))) {
      warnings.push_back(fmt::format("connector {}: {}", one.name, text));
    }
  }
  return warnings;
}

std::vector<std::string> doubts_of(const chain::Authenticators& authenticators) {
  std::vector<std::string> warnings;
  for (const auto& one : authenticators) {
    for (const outbound::Flaw& doubt : one->credentials().doubts) {
      warnings.push_back(
          fmt::format("authenticator {}: {}", one->definition().name, doubt.sentence()));
    }
  }
  return warnings;
}

std::vector<std::string> rule_warnings(const Access& files) {
  std::vector<std::string> warnings;
  access::Lines lines(files.rules ? std::string_view(*files.rules) : std::string_view());
  for (std::string_view line; lines.next(line) && warnings.size() < kRuleWarningsMax;) {
    if (const std::string_view doubt = access::doubt_about_rule(line); !doubt.empty()) {
      warnings.push_back(fmt::format("line {} of the rules file: {}", lines.number(), doubt));
    }
  }
  return warnings;
}

void log_doubtful_files(const Log& log, const std::vector<std::string>& warnings) {
  for (const std::string& warning : warnings) {
    log.warn("file_doubtful", {{"detail", warning}});
  }
}

}  // namespace

std::vector<std::string> attribute_warnings(const access::Policy& policy,
                                            const AccessConfig& config) {
  std::vector<std::string> warnings;
  for (const auto& named : policy.attributes()) {
    const auto supplies = [&](const login::Definition& one) {
      return config.serves_clients(one) && login::may_supply(one, named.first);
    };
    if (warnings.size() < kRuleWarningsMax &&
        std::ranges::none_of(config.authenticators, supplies)) {
      warnings.push_back(
          fmt::format("rule `{}`: no authenticator supplies the attribute {}, so that level "
                      "matches nothing in an allow, and everything in a deny",
                      named.second, named.first));
    }
  }
  return warnings;
}

void log_warnings(const Log& log, const Loaded& loaded) {
  for (const std::string& warning : loaded.ignored_variables) {
    log.warn("variable_ignored", {{"detail", warning}});
  }
  for (const std::string& warning : loaded.deprecated_options) {
    log.warn("option_deprecated", {{"detail", warning}});
  }
  if (const auto warning = memory_warning(loaded.config)) {
    log.warn("memory_limit_too_low", {{"detail", *warning}});
  }
  const Config& config = loaded.config;
  if (!config.listeners.tcp.empty() && config.listeners.tcp.front().bind != config.default_bind &&
      loaded.origins.of("listener.tcp.bind") == kDefaultOrigin) {
    log.warn("default_bind_unused",
             {{"detail",
               "the plain listener stays on loopback, where no published port leads, because of "
               "the profile, access.allow_anonymous or its own settings; listener.tcp.bind "
               "chooses another address"}});
  }
  for (const std::string& warning : listener_warnings(config)) {
    log.warn("listener_doubtful", {{"detail", warning}});
  }
  for (const std::string& warning : connector_warnings(config)) {
    log.warn("connectors_without_storage", {{"detail", warning}});
  }
  for (const std::string& warning : authenticator_warnings(config)) {
    log.warn("authenticator_doubtful", {{"detail", warning}});
  }
  log_doubtful_files(log, exposed_connector_files(config));
  log_warnings(log, loaded.files.authenticators);
  log_warnings(log, loaded.files.access);
  log_warnings(log, loaded.files.certificates);
}

void log_warnings(const Log& log, const Access& access) {
  for (const std::string& warning : rule_warnings(access)) {
    log.warn("rule_doubtful", {{"detail", warning}});
  }
  for (const std::string& warning : access.users.warnings()) {
    log.warn("password_line_doubtful", {{"detail", warning}});
  }
  if (access.password_file_has_first_user) {
    log.warn("first_user_ignored",
             {{"detail", "the password file has a user with the name of access.first_user"}});
  }
  if (const std::size_t count = count_mosquitto_hashes(access.users); count > 0) {
    log.info("mosquitto_hashes",
             {{"users", std::to_string(count)},
              {"detail",
               "each is replaced with Argon2id at its user's next login if the password file is "
               "writable; Mosquitto 2.0 cannot read the new hashes"}});
  }
}

void log_warnings(const Log& log, const chain::Authenticators& authenticators) {
  log_doubtful_files(log, doubts_of(authenticators));
}

void log_warnings(const Log& log, const Certificates& certificates) {
  log_doubtful_files(log, certificates.doubts);
  for (const std::string& warning : certificates.warnings) {
    log.warn("certificate_not_valid", {{"detail", warning}});
  }
}

void print_warnings(const Loaded& loaded) {
  print_warnings(loaded.ignored_variables);
  print_warnings(loaded.config);
  if (loaded.files.access.password_file_is_readable_by_others) {
    print_warnings(
        std::vector{"others can read " + loaded.config.access.password_file + "; chmod 600"});
  }
  print_warnings(loaded.files.access.users.warnings());
  print_warnings(rule_warnings(loaded.files.access));
  print_warnings(attribute_warnings(*loaded.files.access.policy, loaded.config.access));
  print_warnings(loaded.files.certificates.warnings);
  print_warnings(loaded.files.certificates.doubts);
  print_warnings(doubts_of(loaded.files.authenticators));
}

void print_warnings(const Config& config) {
  print_warnings(listener_warnings(config));
  print_warnings(connector_warnings(config));
  print_warnings(exposed_connector_files(config));
  print_warnings(authenticator_warnings(config));
  if (const auto warning = memory_warning(config)) {
    print_warnings(std::vector{*warning});
  }
}

void print_warnings(const std::vector<std::string>& warnings) {
  for (const std::string& warning : warnings) {
    fmt::print(stderr, "godwit: warning: {}\n", printable(warning));
  }
}

}  // namespace godwit::config
