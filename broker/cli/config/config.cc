#include "broker/cli/config/config.h"

#include "base/os/exit_code.h"
#include "broker/config/files/connector_files.h"
#include "broker/config/files/loaded.h"
#include "broker/config/files/warnings.h"
#include "broker/config/print/report.h"
#include "broker/config/print/show.h"

namespace godwit::cli {

int run_command(const ConfigCheckCommand& command) {
  const auto loaded = config::load_all(command.sources, net::TlsTicketKey{});
  if (!loaded) {
    return config::report(loaded.error());
  }
  config::print_warnings(*loaded);
  config::print_warnings(config::files_folder_warnings(loaded->config));
  auto [problems, doubts] = config::check_connector_files(loaded->config, loaded->origins);
  config::print_warnings(doubts);
  if (const Result<void> usable = config::check_data_folder(loaded->config); !usable) {
    problems.push_back(usable.error());
  }
  return problems.empty() ? os::kExitOk : config::report(problems);
}

int run_command(const ConfigShowCommand& command) {
  const auto loaded = config::load_config_with_origins(command.sources);
  if (!loaded) {
    return config::report(loaded.error());
  }
  config::print_warnings(loaded->ignored_variables);
  config::print_warnings(loaded->config);
  const config::Shown shown = command.changed_only ? config::Shown::kChanged : config::Shown::kAll;
  return print_text(command.json ? config::show_json(*loaded, shown)
                                 : config::show_toml(*loaded, shown));
}

}  // namespace godwit::cli
