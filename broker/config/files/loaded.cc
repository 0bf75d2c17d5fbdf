#include "broker/config/files/loaded.h"

#include <utility>

#include "broker/config/cluster_plan.h"
#include "broker/outbound/reader/files.h"
#include "storage/rocksdb/node_directory.h"

namespace godwit::config {
namespace {

Result<std::string> load_tracing_ca(const std::string& file) {
  const auto tls = reader::read_tls({.authorities = file});
  if (!tls) {
    return fail(Error{tls.error().front().text + "; so tracing.ca_file has no certificate to use"});
  }
  return tls->authorities;
}

}  // namespace

Result<LoadedFiles, Problems> load_files(const Config& config,
                                         const net::TlsTicketKey& ticket_key) {
  auto access = load_access(config.access);
  auto certificates = load_certificates(config, ticket_key);
  auto tokens = load_tokens(config.http);
  auto tracing_ca = load_tracing_ca(config.tracing.ca_file);
  auto authenticators = chain::load(config.access.authenticators);
  Problems problems;
  if (!authenticators) {
    add_problems(authenticators.error(), problems);
  }
  if (!tracing_ca) {
    problems.push_back(tracing_ca.error());
  }
  if (!tokens) {
    add_problems(tokens.error(), problems);
  }
  if (!access) {
    add_problems(access.error(), problems);
  }
  if (!certificates) {
    add_problems(certificates.error(), problems);
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return LoadedFiles{std::move(*access), std::move(*certificates), std::move(*tokens),
                     std::move(*tracing_ca), std::move(*authenticators)};
}

Result<Loaded, Problems> load_all(const ConfigSources& sources,
                                  const net::TlsTicketKey& ticket_key) {
  auto config = load_config_with_origins(sources);
  if (!config) {
    return fail(std::move(config.error()));
  }
  auto files = load_files(config->config, ticket_key);
  if (!files) {
    return fail(std::move(files.error()));
  }
  return Loaded{std::move(config->config), std::move(*files), std::move(config->ignored_variables),
                std::move(config->deprecated_options), std::move(config->origins)};
}

Result<void> check_data_folder(const Config& config) {
  if (!config.has_disk()) {
    return {};
  }
  return storage::rocks::NodeDirectory::check(config.storage.directory,
                                              {.cluster = plan_of(config.cluster).cluster});
}

}  // namespace godwit::config
