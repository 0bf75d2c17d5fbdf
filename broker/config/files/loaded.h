// Loads everything that a broker starts with or that a reload may change: the configuration and the
// files that it names.
#pragma once

#include "broker/admin/tokens.h"
#include "broker/config/files/access_load.h"
#include "broker/config/files/tls_load.h"
#include "broker/config/load.h"
#include "broker/login/chain/kinds.h"

namespace godwit::config {

// The contents of the files that a configuration names.
struct LoadedFiles {
  Access access;
  Certificates certificates;
  admin::Tokens tokens = {};
  std::string tracing_ca = {};
  chain::Authenticators authenticators = {};
};

struct Loaded {
  Config config;
  LoadedFiles files;
  std::vector<std::string> ignored_variables = {};   // One warning for each ignored variable.
  std::vector<std::string> deprecated_options = {};  // One warning for each that is given.
  Origins origins = {};
};

// Loads all reloadable files. The error lists the problems of all of them.
[[nodiscard]] Result<LoadedFiles, Problems> load_files(const Config& config,
                                                       const net::TlsTicketKey& ticket_key);

// The error lists all problems of the configuration or, if it has none, all problems of the files.
[[nodiscard]] Result<Loaded, Problems> load_all(const ConfigSources& sources,
                                                const net::TlsTicketKey& ticket_key);

// Checks that the node can use its data folder, without changing or locking the folder.
[[nodiscard]] Result<void> check_data_folder(const Config& config);

}  // namespace godwit::config
