// Holds the parsed command line as plain values, without CLI11; see cli/subcommand.h.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "broker/access/passwords/scram_verifier.h"
#include "broker/admin/api/route.h"
#include "broker/app/bench/bench.h"
#include "broker/app/config/load.h"
#include "broker/app/pub_sub/pub_sub.h"

namespace godwit::app {

struct ServeCommand {
  ConfigSources sources;
};

struct PasswdCommand {
  std::string file;
  std::string user_name;
  bool erase = false;
  bool scram = false;  // A verifier for SCRAM-SHA-256 instead of an Argon2id hash.
  std::uint32_t iterations = access::kScramIterationsMin;  // SCRAM iteration count.
  bool from_standard_input = false;                        // Read one line instead of asking twice.
  bool token = false;  // The password is random, and is printed as a bearer token.
};

struct RecoverCommand {
  std::string directory;
  bool accept_loss = false;  // If false, nothing is changed.
};

// A command goes to this node over HTTP, if `address` is not empty.
struct RemoteNode {
  std::string address;
  std::string token_file;
};

struct TokenCommand {
  std::string file;
  std::string name;
  std::string role = "look";
  bool erase = false;
};

struct CtlCommand {
  ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  const admin::Route* route = nullptr;                // It is null for `godwit ctl top`.
  std::map<std::string, std::string> arguments = {};  // A flag that is set has the text "true".
  bool json = false;
  bool from_standard_input = false;  // The password or payload comes from there.
  std::uint32_t frames = 0;          // `top` ends after so many; 0 means never.
};

struct BackupCommand {
  ConfigSources sources;
  RemoteNode remote;
  std::string directory;    // Empty: that of the configuration.
  std::string file;         // "-" stands for standard output.
  bool is_stopped = false;  // The command reads the store itself.
  bool accept_loss = false;
};

struct VerifyBackupCommand {
  std::string file;  // "-" stands for standard input.
};

struct RestoreCommand {
  std::string file;  // "-" stands for standard input.
  std::string directory;
  std::string access_files;  // The folder for users and rules. Empty: they are not written.
};

struct ClusterStatusCommand {
  std::string address = "localhost:9883";  // Where a node serves HTTP.
  bool json = false;                       // If false, the output is a table.
  bool check = false;                      // The exit code says how the cluster is.
};

struct ClusterRemoveCommand {
  ConfigSources sources;
  std::string directory;  // Empty: that of the configuration.
  RemoteNode remote;
  std::string name;
  bool to_one = false;
};

struct ClusterRebalanceCommand {
  ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  std::optional<std::uint32_t> rate;
  bool stop = false;
};

struct ImportCommand {
  std::string file;          // A mosquitto.conf, or an ACL or password file of Mosquitto.
  std::string output = ".";  // The folder for the translated files.
  bool force = false;        // Replace existing files.
};

struct ConfigCheckCommand {
  ConfigSources sources;
};

struct ConfigShowCommand {
  ConfigSources sources;
  bool changed_only = false;
  bool json = false;  // If false, the output is TOML.
};

struct ConfigSampleCommand {};

struct ConfigReferenceCommand {};

struct VersionCommand {};

// Prints a text, such as requested help or a usage error, and exits with `exit_code`.
struct PrintCommand {
  std::string text;
  int exit_code;
};

using Command =
    std::variant<ServeCommand, PasswdCommand, RecoverCommand, BackupCommand, VerifyBackupCommand,
                 RestoreCommand, ClusterStatusCommand, ClusterRemoveCommand,
                 ClusterRebalanceCommand, ImportCommand, ConfigCheckCommand, ConfigShowCommand,
                 ConfigSampleCommand, ConfigReferenceCommand, PubCommand, SubCommand, BenchCommand,
                 TokenCommand, CtlCommand, VersionCommand, PrintCommand>;

// Parses the arguments. A command that reads a configuration gets `environment` in its sources.
[[nodiscard]] Command parse_command_line(int argc, const char* const* argv,
                                         const Environment& environment);

}  // namespace godwit::app
