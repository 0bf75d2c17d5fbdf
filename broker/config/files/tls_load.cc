#include "broker/config/files/tls_load.h"

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <map>
#include <utility>

#include "base/os/user_file.h"
#include "broker/config/listener_kind.h"
#include "broker/net/layers/tls/pem_file.h"
#include "broker/net/layers/tls/psk_file.h"
#include "broker/net/layers/tls/tls_file.h"

namespace godwit::config {
namespace {

// Reads files, and remembers what went wrong with them.
class PemReader {
 public:
  PemReader(Problems& problems, Certificates& into)
      : problems_(problems), warnings_(into.warnings), doubts_(into.doubts) {}

  net::TlsText read(const std::string& file) {
    auto text = net::read_pem(file);
    if (!text) {
      problems_.push_back(text.error());
      return {.pem = {}, .name = file};
    }
    for (std::string& warning : net::date_warnings(*text, std::time(nullptr))) {
      // Several listeners may name one file.
      if (std::ranges::find(warnings_, warning) == warnings_.end()) {
        warnings_.push_back(std::move(warning));
      }
    }
    return std::move(*text);
  }

  net::TlsCertificate read(const TlsCertificateConfig& config) {
    return {.chain = read(config.certificate_file),
            .key = read(config.key_file),
            .key_password = config.key_password};
  }

  // Listeners that name one file share its keys.
  std::shared_ptr<const net::PreSharedKeys> read_keys(const std::string& file) {
    std::shared_ptr<const net::PreSharedKeys>& shared = keys_[file];
    if (shared == nullptr) {
      auto keys = net::read_psk_file(file, doubts_);
      if (!keys) {
        add_problems(keys.error(), problems_);
      }
      shared = std::make_shared<const net::PreSharedKeys>(
          std::move(keys).value_or(net::PreSharedKeys()));
    }
    return shared;
  }

 private:
  std::map<std::string, std::shared_ptr<const net::PreSharedKeys>> keys_;
  Problems& problems_;
  std::vector<std::string>& warnings_;
  std::vector<std::string>& doubts_;
};

net::TlsServerSettings read_settings(const ListenerKind& kind, const TlsListenerConfig& tls,
                                     PemReader& reader) {
  net::TlsServerSettings settings;
  if (!tls.psk_file.empty()) {
    settings.keys = reader.read_keys(tls.psk_file);
  }
  if (tls.psk_file.empty() || !tls.certificate.certificate_file.empty()) {
    settings.certificate = reader.read(tls.certificate);
  }
  settings.is_for_datagrams = kind.uses_udp();
  settings.minimum_version = tls.minimum_version;
  settings.client_certificates = tls.client_certificates;
  settings.identity = tls.identity;
  if (tls.client_certificates != ClientCertificates::kOff) {
    settings.client_ca = reader.read(tls.client_ca_file);
    if (!tls.crl_file.empty()) {
      settings.crl = reader.read(tls.crl_file);
    }
  }
  if (kind.websocket || kind.gateway == gateway::GatewayId::kHttp) {
    settings.application_protocol = "http/1.1";
  } else if (kind.gateway == gateway::GatewayId::kNone) {
    settings.application_protocol = "mqtt";
  }
  return settings;
}

template <class Visit>
void for_each_listener(const Config& config, Visit visit) {
  for (const ListenerKind& kind : kListenerKinds) {
    for (const ListenerConfig& listener : config.listeners.*kind.list) {
      visit(kind, listener);
    }
  }
}

// Returns null if there are problems. Files that could not be read are not validated.
std::shared_ptr<const net::TlsContext> context_of(const net::TlsServerSettings& settings,
                                                  std::size_t problems_before, Problems& problems) {
  if (problems.size() != problems_before) {
    return nullptr;
  }
  auto context = net::TlsContext::server(settings);
  if (!context) {
    add_problems(context.error(), problems);
  }
  return context.value_or(nullptr);
}

std::shared_ptr<const net::TlsContext> load_http(const Config& config,
                                                 const net::TlsTicketKey& ticket_key,
                                                 PemReader& reader, Problems& problems) {
  if (config.http.certificate.certificate_file.empty()) {
    return nullptr;
  }
  const std::size_t before = problems.size();
  net::TlsServerSettings settings;
  settings.certificate = reader.read(config.http.certificate);
  settings.minimum_version =
      config.profile == Profile::kHardened ? TlsVersion::k1_3 : TlsVersion::k1_2;
  settings.ticket_key = config.tls.session_tickets ? std::optional(ticket_key) : std::nullopt;
  settings.application_protocol = "http/1.1";
  return context_of(settings, before, problems);
}

// Validates the cluster's files like those of a listener, because gRPC's errors say little.
ClusterCertificate load_cluster_certificate(const ClusterConfig& config, PemReader& reader,
                                            Problems& problems) {
  if (config.certificate_file.empty()) {
    return {};
  }
  const std::size_t before = problems.size();
  net::TlsServerSettings settings;
  settings.certificate = reader.read(TlsCertificateConfig{
      .certificate_file = config.certificate_file, .key_file = config.key_file});
  settings.client_certificates = ClientCertificates::kRequired;
  settings.client_ca = reader.read(config.ca_file);
  auto context = context_of(settings, before, problems);
  if (context == nullptr) {
    return {};
  }
  return {.judged = std::move(context),
          .texts = {.cluster_ca = std::move(settings.client_ca.pem),
                    .certificate = net::chain_with_leaf_first(settings.certificate),
                    .key = std::move(settings.certificate.key.pem)}};
}

TlsContexts load_listeners(const Config& config, const net::TlsTicketKey& ticket_key,
                           PemReader& reader, Problems& problems) {
  TlsContexts contexts;
  std::vector<net::TlsCertificate> by_server_name;
  by_server_name.reserve(config.tls.certificates.size());
  for (const TlsCertificateConfig& certificate : config.tls.certificates) {
    by_server_name.push_back(reader.read(certificate));
  }
  for_each_listener(config, [&](const ListenerKind& kind, const ListenerConfig& listener) {
    contexts.emplace_back();
    if (!kind.tls) {
      return;
    }
    const std::size_t before = problems.size();
    net::TlsServerSettings settings = read_settings(kind, listener.tls, reader);
    settings.by_server_name = by_server_name;
    if (config.tls.session_tickets) {
      settings.ticket_key = ticket_key;
    }
    settings.kept_sessions = {config.coap.dtls_resumption_seconds, config.coap.dtls_peers_max};
    contexts.back() = context_of(settings, before, problems);
  });
  return contexts;
}

}  // namespace

Result<Certificates, Problems> load_certificates(const Config& config,
                                                 const net::TlsTicketKey& ticket_key) {
  Problems problems;
  Certificates certificates;
  PemReader reader(problems, certificates);
  certificates.listeners = load_listeners(config, ticket_key, reader, problems);
  certificates.http = load_http(config, ticket_key, reader, problems);
  certificates.cluster = load_cluster_certificate(config.cluster, reader, problems);
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  if (certificates.cluster.judged != nullptr) {
    // This is no error, because the other nodes may trust other authorities than this one.
    const auto& texts = certificates.cluster.texts;
    if (auto warning =
            net::issuer_warning({.pem = texts.certificate, .name = config.cluster.certificate_file},
                                {.pem = texts.cluster_ca, .name = config.cluster.ca_file})) {
      certificates.warnings.push_back(std::move(*warning));
    }
  }
  return certificates;
}

std::string tls_files_stamp(const Config& config) {
  std::string stamp;
  const auto add = [&](const std::string& file) { stamp += os::stamp_of(file); };
  for (const TlsCertificateConfig& certificate : config.tls.certificates) {
    add(certificate.certificate_file);
    add(certificate.key_file);
  }
  for_each_listener(config, [&](const ListenerKind& kind, const ListenerConfig& listener) {
    if (kind.tls) {
      add(listener.tls.certificate.certificate_file);
      add(listener.tls.certificate.key_file);
      add(listener.tls.client_ca_file);
      add(listener.tls.crl_file);
      add(listener.tls.psk_file);
    }
  });
  add(config.http.certificate.certificate_file);
  add(config.http.certificate.key_file);
  if (!config.cluster.certificate_file.empty()) {
    add(config.cluster.certificate_file);
    add(config.cluster.key_file);
    add(config.cluster.ca_file);
  }
  return stamp;
}

bool uses_tls(const Certificates& certificates) {
  return certificates.cluster.judged != nullptr || certificates.http != nullptr ||
         std::ranges::any_of(certificates.listeners,
                             [](const auto& one) { return one != nullptr; });
}

std::int64_t first_expiry_seconds(const Certificates& certificates) {
  std::int64_t first = INT64_MAX;
  const auto look = [&](const std::shared_ptr<const net::TlsContext>& context) {
    if (context != nullptr) {
      first = std::min(first, context->not_after_seconds());
    }
  };
  std::ranges::for_each(certificates.listeners, look);
  look(certificates.cluster.judged);
  look(certificates.http);
  return first == INT64_MAX ? 0 : first;
}

}  // namespace godwit::config
