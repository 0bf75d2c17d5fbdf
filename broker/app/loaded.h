// Everything that a broker is made of or that a reload may change, read from wherever it stands:
// the configuration, and the files it names.
#pragma once

#include "broker/app/access_load.h"
#include "broker/app/config_load.h"
#include "broker/app/tls_load.h"

namespace godwit::app {

// What a configuration names.
struct LoadedFiles {
  Access access;
  Certificates certificates;
};

struct Loaded {
  Config config;
  LoadedFiles files;
  std::vector<std::string> ignored_variables = {};  // A sentence for each.
};

// All problems of all files that a reload takes over.
[[nodiscard]] Result<LoadedFiles, Problems> load_files(const Config& config,
                                                       const net::TlsTicketKey& ticket_key);

// All problems of the configuration, or else all of the files.
[[nodiscard]] Result<Loaded, Problems> load_all(const ConfigSources& sources,
                                                const net::TlsTicketKey& ticket_key);

// Says what would keep the node from using its data folder, without changing or locking it.
[[nodiscard]] Result<void> check_data_folder(const Config& config);

}  // namespace godwit::app
