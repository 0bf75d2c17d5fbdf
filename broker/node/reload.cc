#include "broker/node/reload.h"

#include <string_view>
#include <utility>

#include "broker/access/crypto/kernel_random.h"
#include "broker/config/changes.h"
#include "broker/config/checks/check.h"
#include "broker/config/files/still_in_force.h"
#include "broker/config/files/warnings.h"
#include "broker/config/options/table.h"
#include "broker/config/print/show.h"
#include "broker/node/shards/node_shards.h"

namespace godwit::node {
namespace {

std::array<Metric*, 2> outcome_rows(MetricSheet& sheet, std::string_view name,
                                    std::string_view help) {
  const auto row = [&](std::string_view outcome) {
    return &sheet.add({MetricKind::kCounter, name, help, "outcome", outcome});
  };
  return {row("refused"), row("applied")};
}

struct UserChanges {
  std::size_t added = 0;
  std::size_t removed = 0;
  std::size_t changed = 0;
};

UserChanges compare_users(const access::PasswordFile& before, const access::PasswordFile& now) {
  UserChanges changes;
  for (const auto& [name, hash] : now.hashes()) {
    if (now.is_second_name(name)) {
      continue;
    }
    const std::string* old_hash = before.is_second_name(name) ? nullptr : before.find(name);
    changes.added += old_hash == nullptr ? 1U : 0U;
    changes.changed += old_hash != nullptr && *old_hash != hash ? 1U : 0U;
  }
  changes.removed = before.size() + changes.added - now.size();
  return changes;
}

void take_reloadable_origins(const config::Config& config, const config::Origins& from,
                             config::Origins& to) {
  for (const config::Option& option : config::options()) {
    const config::Section& section = config::section_of(option);
    const std::size_t count = section.repeatable() ? section.size(config) : 1;
    for (std::size_t instance = 0; option.reloadable && instance < count; ++instance) {
      to.note(option.name, instance, from.of(option.name, instance));
    }
  }
}

// `next` is what would run after the reload. `origins` are those of the running configuration.
Problems problems_until_restart(const config::Config& next, const config::Origins& origins,
                                const config::LoadedConfig& wanted) {
  // Until the restart, that authenticator would let people in as clients.
  if (const std::string& name = wanted.config.access.sign_on.authenticator;
      !name.empty() && name != next.access.sign_on.authenticator) {
    return {Error{wanted.origins.place("http.sign_on.authenticator") +
                  ": only a restart begins the sign-on, or gives it another authenticator"}};
  }
  Problems problems;
  // The image opens the listener only because every client needs a password.
  if (next.access.allow_anonymous && origins.of("listener.tcp.bind") == "GODWIT_DEFAULT_BIND" &&
      wanted.origins.of("listener.tcp.bind") == config::kDefaultOrigin) {
    problems.push_back(Error{wanted.origins.place("access.allow_anonymous") +
                             ": default_bind is not for anonymous clients; set listener.tcp.bind, "
                             "or restart to listen on loopback"});
  }
  config::check_combinations(next, wanted.origins, problems);
  return problems;
}

}  // namespace

ReloadProbe::ReloadProbe(MetricSheet& sheet)
    : configuration_(outcome_rows(sheet, "godwit_config_reloads_total",
                                  "Reloads of the configuration (SIGHUP), by what came of them.")),
      tls_(outcome_rows(sheet, "godwit_tls_reloads_total",
                        "Changed certificate files, by whether they were taken over.")),
      failed_(&sheet.add({MetricKind::kGauge, "godwit_config_reload_failed",
                          "1 while the last reload of configuration or certificates was refused; "
                          "the state before it is in use."})),
      expiry_(&sheet.add({MetricKind::kGauge, "godwit_tls_certificate_expiry_timestamp_seconds",
                          "When the first of the server's certificates expires, seconds since "
                          "1970; 0: there is none."})) {}

void ReloadProbe::configuration(bool applied) {
  configuration_[applied ? 1 : 0]->increment();
  configuration_failed_ = !applied;
  // A successful reload has also read the TLS files.
  tls_failed_ = tls_failed_ && !applied;
  set_failed();
}

void ReloadProbe::tls(bool applied) {
  tls_[applied ? 1 : 0]->increment();
  tls_failed_ = !applied;
  set_failed();
}

void ReloadProbe::tls_is_as_before() {
  tls_failed_ = false;
  set_failed();
}

void ReloadProbe::set_failed() { failed_->set(configuration_failed_ || tls_failed_ ? 1 : 0); }

Reload::Reload(config::LoadedConfig running, const config::LoadedFiles& files,
               const net::TlsTicketKey& ticket_key, const Needs& needs)
    : needs_(needs),
      running_(std::move(running.config)),
      origins_(std::move(running.origins)),
      probe_(needs.metrics),
      ticket_key_(ticket_key),
      ticket_key_since_(needs.clock.now()),
      tokens_(files.tokens),
      users_(files.access.users),
      rules_(files.access.rules),
      stamp_(config::tls_files_stamp(running_)) {
  probe_.first_expiry(config::first_expiry_seconds(files.certificates));
}

std::string Reload::shown() const {
  return config::show_toml({running_, origins_}, config::Shown::kAll);
}

admin::ReloadFacts Reload::everything() {
  needs_.log.info("reloading");
  const auto wanted = config::load_config_with_origins(needs_.sources);
  if (!wanted) {
    return refuse(wanted.error(), nullptr);
  }
  // Options that need a restart keep their values, and the reloaded options must be valid with
  // them.
  const config::Config next = config::with_reloadable(running_, wanted->config);
  Problems problems = problems_until_restart(next, origins_, *wanted);
  // The stamp is taken before the files are read, so that the next check sees a change in between.
  const std::string stamp = config::tls_files_stamp(next);
  const auto files = config::load_files(next, ticket_key_);
  if (!files) {
    config::add_problems(files.error(), problems);
  }
  if (!problems.empty()) {
    return refuse(problems, &next);
  }
  const config::ConfigChanges changes = config::compare_configs(running_, wanted->config);
  const UserChanges users = compare_users(users_, files->access.users);
  const bool has_new_rules = rules_ != files->access.rules;
  const bool has_new_certificates = std::exchange(stamp_, stamp) != stamp;
  apply(next, *files);
  const bool has_new_authenticators = needs_.chain.configure(files->authenticators);
  needs_.access.forget_gateway_logins();  // Until now, the former authenticators let clients in.
  const std::size_t changed = (has_new_authenticators ? 1U : 0U) + changes.reloadable.size() +
                              users.added + users.removed + users.changed +
                              (has_new_rules ? 1U : 0U) + (has_new_certificates ? 1U : 0U);
  take_reloadable_origins(running_, wanted->origins, origins_);
  admin::ReloadFacts facts{.applied = true};
  for (const auto& [name, has_changed] :
       {std::pair("users", users.added + users.removed + users.changed > 0),
        {"rules", has_new_rules},
        {"authenticators", has_new_authenticators},
        {"certificates", has_new_certificates}}) {
    if (has_changed) {
      facts.changed.emplace_back(name);
    }
  }
  for (const config::OptionChange& change : changes.reloadable) {
    facts.changed.push_back(change.name);
    needs_.log.info("option_changed",
                    {{"option", change.name}, {"before", change.before}, {"now", change.after}});
  }
  for (const config::OptionChange& change : changes.restart) {
    facts.need_restart.push_back(change.name);
    needs_.log.warn(
        "restart_needed",
        {{"option", change.name}, {"running", change.before}, {"wanted", change.after}});
  }
  needs_.log.info("reloaded", {{"changed", std::to_string(changed)},
                               {"need_restart", std::to_string(changes.restart.size())},
                               {"users_added", std::to_string(users.added)},
                               {"users_removed", std::to_string(users.removed)},
                               {"users_changed", std::to_string(users.changed)},
                               {"rules", has_new_rules ? "changed" : "same"},
                               {"certificates", has_new_certificates ? "changed" : "same"}});
  return facts;
}

admin::ReloadFacts Reload::refuse(const Problems& problems, const config::Config* wanted) {
  admin::ReloadFacts facts;
  facts.still_in_force = config::still_in_force({running_, tokens_, users_, rules_}, wanted);
  if (config::tls_files_stamp(wanted != nullptr ? *wanted : running_) != stamp_) {
    facts.still_in_force.emplace_back("the earlier certificates and revocation lists");
  }
  for (const Error& problem : problems) {
    facts.problems.push_back(problem.text);
    needs_.log.error("reload_refused", {{"problem", problem.text}});
  }
  for (const std::string& what : facts.still_in_force) {
    needs_.log.error("still_in_force", {{"detail", what}});
  }
  probe_.configuration(false);
  return facts;
}

void Reload::apply(const config::Config& wanted, const config::LoadedFiles& files) {
  running_ = wanted;
  needs_.sink.set_level(wanted.log.level);
  needs_.sink.set_format(wanted.log.format);
  needs_.access.set_files(files.access, wanted);
  needs_.administration.set_callers(files.tokens, wanted);
  needs_.connectors.configure(wanted);
  needs_.access.set_rates(front::RatePlan::make(wanted.rates, wanted.flapping));
  tokens_ = files.tokens;
  users_ = files.access.users;
  rules_ = files.access.rules;
  config::log_warnings(needs_.log, files.access);
  config::log_warnings(needs_.log, files.authenticators);
  take(files.certificates);
  probe_.configuration(true);
}

void Reload::take(const config::Certificates& certificates) {
  needs_.listeners.set_tls(certificates.listeners);
  if (needs_.http != nullptr) {
    needs_.http->set_tls(certificates.http);
  }
  if (certificates.cluster.judged != nullptr) {
    needs_.shards.renew(certificates.cluster.texts);
  }
  probe_.first_expiry(config::first_expiry_seconds(certificates));
  config::log_warnings(needs_.log, certificates);
  refused_stamp_.clear();
}

void Reload::look_at_tls_files() {
  const std::string stamp = config::tls_files_stamp(running_);
  const bool key_is_old = needs_.clock.now() - ticket_key_since_ >= kTicketKeyAge;
  if (stamp == stamp_ && !key_is_old) {
    if (!refused_stamp_.empty()) {
      refused_stamp_.clear();
      probe_.tls_is_as_before();
    }
    return;
  }
  if (key_is_old) {
    crypto::fill_random(ticket_key_);
    ticket_key_since_ = needs_.clock.now();
  }
  // The files are read after the stamp is taken, so that the next check sees a change in between.
  const auto certificates = config::load_certificates(running_, ticket_key_);
  if (certificates) {
    take(*certificates);
    stamp_ = stamp;
    probe_.tls(true);
    needs_.log.info("certificates_reloaded");
    return;
  }
  // A certificate and its key are not replaced atomically, so the next check may find a valid pair.
  // A refusal is logged once, and again only after the files have changed.
  if (std::exchange(refused_stamp_, stamp) == stamp) {
    return;
  }
  probe_.tls(false);
  for (const Error& problem : certificates.error()) {
    needs_.log.error("certificates_refused", {{"problem", problem.text}});
  }
}

}  // namespace godwit::node
