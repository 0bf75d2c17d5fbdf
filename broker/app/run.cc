#include "broker/app/run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <variant>

#include "base/os/exit_code.h"
#include "base/os/open_files.h"
#include "base/os/version.h"
#include "broker/app/cli/cli.h"
#include "broker/app/config/print/reference.h"
#include "broker/app/config/print/report.h"
#include "broker/app/config/print/sample.h"
#include "broker/app/config/print/show.h"
#include "broker/app/load/warnings.h"
#include "broker/app/node/serve.h"
#include "broker/app/pub_sub/pub_sub.h"
#include "broker/app/tools/backup.h"
#include "broker/app/tools/cluster_change.h"
#include "broker/app/tools/cluster_status.h"
#include "broker/app/tools/ctl/ctl.h"
#include "broker/app/tools/ctl/token.h"
#include "broker/app/tools/import/import.h"
#include "broker/app/tools/passwd.h"
#include "broker/app/tools/recover.h"

namespace godwit::app {
namespace {

int print(std::FILE* to, std::string_view text) {
  const bool written = std::fwrite(text.data(), 1, text.size(), to) == text.size();
  return written && std::fflush(to) == 0 ? os::kExitOk : os::kExitFailure;
}

struct RunCommand {
  int operator()(const ServeCommand& command) const { return run_serve(command); }
  int operator()(const PasswdCommand& command) const { return run_passwd(command); }
  int operator()(const TokenCommand& command) const { return run_token(command); }
  int operator()(const CtlCommand& command) const { return run_ctl(command); }
  int operator()(const BenchCommand& command) const { return run_bench(command); }
  int operator()(const RecoverCommand& command) const { return run_recover(command); }
  int operator()(const BackupCommand& command) const { return run_backup(command); }
  int operator()(const VerifyBackupCommand& command) const { return run_verify_backup(command); }
  int operator()(const RestoreCommand& command) const { return run_restore(command); }
  int operator()(const ClusterStatusCommand& command) const { return run_cluster_status(command); }
  int operator()(const ClusterRemoveCommand& command) const { return run_cluster_remove(command); }
  int operator()(const ClusterRebalanceCommand& command) const {
    return run_cluster_rebalance(command);
  }
  int operator()(const ImportCommand& command) const {
    const auto summary = import_mosquitto(command);
    return summary ? print(stdout, *summary) : report(summary.error());
  }
  int operator()(const ConfigCheckCommand& command) const { return run_config_check(command); }
  int operator()(const ConfigShowCommand& command) const {
    const auto loaded = load_config_with_origins(command.sources);
    if (!loaded) {
      return report(loaded.error());
    }
    print_warnings(loaded->ignored_variables);
    print_warnings(loaded->config);
    const Shown shown = command.changed_only ? Shown::kChanged : Shown::kAll;
    return print(stdout, command.json ? show_json(*loaded, shown) : show_toml(*loaded, shown));
  }
  int operator()(const ConfigSampleCommand&) const { return print(stdout, config_sample()); }
  int operator()(const ConfigReferenceCommand&) const { return print(stdout, config_reference()); }
  int operator()(const PubCommand& command) const { return run_pub(command); }
  int operator()(const SubCommand& command) const { return run_sub(command); }
  int operator()(const VersionCommand&) const {
    return print(stdout,
                 fmt::format("godwit {} ({}, {})\n", os::kVersion, os::kRevision, os::kBuild));
  }
  int operator()(const PrintCommand& command) const {
    const int printed = print(command.exit_code == os::kExitOk ? stdout : stderr, command.text);
    return command.exit_code == os::kExitOk ? printed : command.exit_code;
  }
};

// This is the only place that reads the environment of the process.
Environment process_environment() {
  Environment variables;
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable) {
    variables.emplace_back(*variable);
  }
  return variables;
}

}  // namespace

int run(int argc, const char* const* argv) {
  os::fill_standard_descriptors();
  Command command = parse_command_line(argc, argv, process_environment());
  std::visit(
      [](auto& chosen) {
        if constexpr (requires { chosen.sources; }) {
          chosen.sources.cgroup = os::own_cgroup_limits();
        }
      },
      command);
  return std::visit(RunCommand{}, command);
}

}  // namespace godwit::app
