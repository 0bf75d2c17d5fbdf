#include "broker/config/checks/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "broker/config/address.h"
#include "broker/config/checks/check_cluster.h"
#include "broker/config/checks/check_rates.h"
#include "broker/config/checks/check_sign_on.h"
#include "broker/config/checks/check_tenants.h"
#include "broker/config/listener_kind.h"
#include "broker/connector/checks.h"
#include "broker/connector/selection/selection.h"
#include "broker/login/checks.h"
#include "broker/mqtt/text/connector_names.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::config {
namespace {

// A Listener is one listener of any kind. `option` returns an option's full name, for messages.
struct Listener {
  const ListenerKind& kind;
  std::size_t instance;
  const ListenerConfig& config;

  [[nodiscard]] std::string option(std::string_view key) const {
    return fmt::format("{}.{}", kind.section, key);
  }
};

std::vector<Listener> listeners_of(const Config& config) {
  std::vector<Listener> all;
  for (const ListenerKind& kind : kListenerKinds) {
    const std::vector<ListenerConfig>& list = config.listeners.*kind.list;
    for (std::size_t instance = 0; instance < list.size(); ++instance) {
      all.push_back({kind, instance, list[instance]});
    }
  }
  return all;
}

class ConfigChecker {
 public:
  ConfigChecker(const Config& config, const Origins& origins, Problems& problems)
      : config_(config), listeners_(listeners_of(config)), origins_(origins), problems_(problems) {}

  void check() {
    check_access();
    check_authenticators();
    check_sign_on(config_.access, origins_, problems_);
    for (const Listener& listener : listeners_) {
      if (listener.kind.tls) {
        check_tls(listener);
      }
    }
    for (std::size_t at = 0; at < config_.tls.certificates.size(); ++at) {
      check_certificate("tls.certificate", at, config_.tls.certificates[at]);
    }
    if (const TlsCertificateConfig& files = config_.http.certificate;
        !files.certificate_file.empty() || !files.key_file.empty()) {
      check_certificate("http", 0, files);
    }
    check_binds();
    check_tracing();
    check_rates_and_queues(config_, origins_, problems_);
    check_tenants(config_, origins_, problems_);
    check_connectors();
    if (config_.profile == Profile::kDevelopment) {
      check_development();
    }
    if (config_.profile == Profile::kHardened) {
      check_hardened();
    }
  }

 private:
  void report(std::string_view option, std::size_t instance, std::string_view text) {
    problems_.push_back(Error{fmt::format("{}: {}", origins_.place(option, instance), text)});
  }

  void check_access() {
    const bool by_handshake = std::ranges::any_of(listeners_, [](const Listener& listener) {
      const TlsListenerConfig& tls = listener.config.tls;
      return listener.kind.tls &&
             (tls.identity != CertificateIdentity::kNone || !tls.psk_file.empty());
    });
    if (by_handshake || config_.access.allow_anonymous || !config_.access.password_file.empty() ||
        !config_.access.first_user.empty() || config_.access.has_authenticators_for_clients()) {
      return;
    }
    if (config_.profile == Profile::kDevelopment) {
      report("access.allow_anonymous", 0,
             "nobody could connect; leave it out, or name a password file");
      return;
    }
    problems_.push_back(Error{
        "access: nobody could connect. Write a password file (`godwit passwd FILE USER`) and name "
        "it as access.password_file (--password-file FILE), or name one user with the variable "
        "GODWIT_ACCESS__FIRST_USER=NAME:PASSWORD, or add an [[authenticator]], or try the broker "
        "out on this machine "
        "with --development. `access.allow_anonymous = true` lets everybody in."});
  }

  void check_authenticators() {
    const std::span<const login::Definition> all = config_.access.authenticators;
    const std::vector<std::string> names = listener_names(config_.listeners);
    for (std::size_t at = 0; at < all.size(); ++at) {
      for (const login::Flaw& flaw : login::flaws_of(all[at], all.first(at), names)) {
        report(fmt::format("authenticator.{}", flaw.option), at, flaw.text);
      }
      if (const auto risk = login::unprotected_server(all[at]);
          risk && config_.profile == Profile::kHardened) {
        report(fmt::format("authenticator.{}", risk->option), at,
               risk->text + ", as the profile hardened demands");
      }
    }
  }

  void check_certificate(std::string_view section, std::size_t instance,
                         const TlsCertificateConfig& files) {
    if (files.certificate_file.empty()) {
      report(fmt::format("{}.certificate_file", section), instance,
             "is missing; name the PEM file of the server's certificate and its chain");
    }
    if (files.key_file.empty()) {
      report(fmt::format("{}.key_file", section), instance,
             "is missing; name the PEM file of the certificate's private key");
    }
  }

  void check_tls(const Listener& listener) {
    const TlsListenerConfig& tls = listener.config.tls;
    if (tls.user_name == TlsUserName::kIgnored && tls.identity == CertificateIdentity::kNone &&
        tls.psk_file.empty()) {
      report(listener.option("user_name"), listener.instance,
             "needs identity or psk_file; without them only the user name says who a client is");
    }
    // Only a server that shows a certificate can ask for one.
    const bool has_only_keys = !tls.psk_file.empty() && tls.certificate.certificate_file.empty() &&
                               tls.certificate.key_file.empty() &&
                               tls.client_certificates == ClientCertificates::kOff;
    if (!has_only_keys) {
      check_certificate(listener.kind.section, listener.instance, tls.certificate);
    }
    if (tls.client_certificates != ClientCertificates::kOff) {
      if (tls.client_ca_file.empty()) {
        report(listener.option("client_certificates"), listener.instance,
               "needs client_ca_file, the PEM file of those who sign the certificates of clients");
      }
      return;
    }
    constexpr std::string_view kNeedsCertificates =
        "needs client_certificates = \"required\" or \"optional\"; without it no client is asked "
        "for one";
    if (!tls.crl_file.empty()) {
      report(listener.option("crl_file"), listener.instance, kNeedsCertificates);
    }
    if (tls.identity != CertificateIdentity::kNone) {
      report(listener.option("identity"), listener.instance, kNeedsCertificates);
    }
  }

  struct Bound {
    BindAddress address;
    std::string option;
    std::size_t instance;
  };

  // Returns no address for kHttpOff or for an invalid bind, which was reported when it was set.
  [[nodiscard]] std::vector<Bound> bounds_of(const std::string& bind, const std::string& option,
                                             std::size_t instance) const {
    std::vector<Bound> all;
    if (const auto addresses = parse_bind(bind)) {
      for (const BindAddress& address : *addresses) {
        all.push_back({address, option, instance});
      }
    }
    return all;
  }

  void check_binds() {
    std::vector<Bound> tcp;
    std::vector<Bound> udp;
    for (const Listener& listener : listeners_) {
      check_bind(bounds_of(listener.config.bind, listener.option("bind"), listener.instance),
                 listener.kind.uses_udp() ? udp : tcp);
    }
    check_bind(bounds_of(config_.http.bind, "http.bind", 0), tcp);
  }

  // Reports a conflict between one listener's addresses (`own`) and `taken`, then adds `own` to
  // `taken`.
  void check_bind(const std::vector<Bound>& own, std::vector<Bound>& taken) {
    for (const Bound& mine : own) {
      const auto other = std::ranges::find_if(taken, [&](const Bound& bound) {
        return mine.address.port != 0 && bound.address.port == mine.address.port &&
               bound.address.ip == mine.address.ip;
      });
      if (other != taken.end()) {
        report(mine.option, mine.instance,
               fmt::format("{} is taken by {}", address_text(mine.address.ip, mine.address.port),
                           origins_.place(other->option, other->instance)));
        break;  // Both addresses of localhost get one report.
      }
    }
    taken.append_range(own);
  }

  void check_tracing() {
    const TracingConfig& tracing = config_.tracing;
    if (!tracing.endpoint.empty() && (peer::host_of(tracing.endpoint).empty() ||
                                      tracing.endpoint.find_first_of("/ ") != std::string::npos)) {
      report("tracing.endpoint", 0,
             "must be NAME:PORT, such as collector:4317, without http://; tracing.ca_file turns "
             "TLS on");
    }
    if (tracing.service_name.empty()) {
      report("tracing.service_name", 0, "must be a text in UTF-8 that is not empty");
    }
  }

  void check_connectors() {
    const std::span<const connector::Definition> all = config_.connectors;
    for (std::size_t at = 0; at < all.size(); ++at) {
      for (const outbound::Flaw& flaw : connector::flaws_of(all[at], all.first(at))) {
        report(fmt::format("connector.{}", flaw.option), at, flaw.text);
      }
      if (const auto flaw = selection::flaw_of(all[at])) {
        report("connector.select", at, flaw->text);
      }
    }
    for (std::size_t at = 0; at < config_.stamps.size(); ++at) {
      const std::string& filter = config_.stamps[at].filter;
      if (const auto error = mqtt::TopicFilter::check(filter, {})) {
        report("stamp.filter", at, fmt::format("is no topic filter: {}", mqtt::explain(*error)));
      } else if (filter.starts_with("$share/") || filter.starts_with(mqtt::kDeadPrefix)) {
        report("stamp.filter", at, "must not be shared or below $dead/");
      }
    }
  }

  void check_development() {
    constexpr std::string_view kWhy =
        "development mode lets everybody in and so binds loopback addresses only, not `{}`; leave "
        "--development out and name a password file, or bind 127.0.0.1";
    for (const Listener& listener : listeners_) {
      check_loopback(listener.option("bind"), listener.instance, listener.config.bind, kWhy);
    }
    check_loopback("http.bind", 0, config_.http.bind, kWhy);
  }

  void check_hardened() {
    if (config_.access.allow_anonymous) {
      report("access.allow_anonymous", 0, "the profile hardened lets nobody in without a name");
    }
    if (config_.access.rules_file.empty()) {
      report("access.rules_file", 0,
             "the profile hardened needs rules; without them whoever is let in may do everything");
    }
    for (const Listener& listener : listeners_) {
      if (!listener.kind.tls) {
        const std::string secure = listener.kind.gateway == gateway::GatewayId::kNone
                                       ? "listener.tls or listener.wss"
                                       : fmt::format("{}s", listener.kind.section);
        check_loopback(
            listener.option("bind"), listener.instance, listener.config.bind,
            fmt::format(
                "the profile hardened binds listeners without TLS to loopback addresses only, not "
                "`{{}}`; use {}, or bind 127.0.0.1 and let a proxy on this machine end TLS",
                secure));
      }
    }
    check_loopback("http.bind", 0, config_.http.bind,
                   "the profile hardened serves HTTP on loopback addresses only, not `{}`, "
                   "because it has no login; bind 127.0.0.1 or `off`");
  }

  // `why` is a format string with a placeholder for the address.
  void check_loopback(std::string_view option, std::size_t instance, const std::string& bind,
                      std::string_view why) {
    const auto addresses = parse_bind(bind);
    if (!addresses || std::ranges::all_of(*addresses, &BindAddress::loopback)) {
      return;
    }
    report(option, instance, fmt::format(fmt::runtime(why), bind));
  }

  const Config& config_;
  const std::vector<Listener> listeners_;
  const Origins& origins_;
  Problems& problems_;
};

}  // namespace

void check_combinations(const Config& config, const Origins& origins, Problems& problems) {
  ConfigChecker(config, origins, problems).check();
  check_cluster(config, origins, problems);
}

}  // namespace godwit::config
