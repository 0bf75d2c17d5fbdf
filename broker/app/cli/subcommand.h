// Declares the subcommands of `godwit`, which are defined in cli/subcommands/. A subcommand adds
// its flags, help and exit codes to the CLI11 tree, and reports after parsing whether it was
// chosen. A new subcommand needs a function here, a line in cli/cli.cc and an alternative of
// Command. Only cli/ and manual/cli_tree.cc use CLI11.
//
// Thread: main, before anything else has started.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "broker/app/cli/cli.h"

namespace CLI {  // NOLINT(readability-identifier-naming): its library spells it so.
class App;
}  // namespace CLI

namespace godwit::app {

// A subcommand must live until parsing ends, because CLI11 keeps references to its values.
class Subcommand {
 public:
  Subcommand() = default;
  Subcommand(const Subcommand&) = delete;
  Subcommand& operator=(const Subcommand&) = delete;
  virtual ~Subcommand() = default;

  // Returns the command to run, or nothing if another subcommand was chosen. Call this after a
  // successful parse.
  [[nodiscard]] virtual std::optional<Command> chosen() const = 0;
};

// Adds the flags that say which node takes a command.
void add_node_flags(CLI::App& app, ConfigSources& sources, std::string& directory,
                    RemoteNode& remote);

[[nodiscard]] std::unique_ptr<Subcommand> add_serve(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_config(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_passwd(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_token(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_ctl(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_bench(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_backup(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_restore(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_recover(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_cluster(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_import(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_pub(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_sub(CLI::App& root);
// These two subcommands describe the whole command tree as it is when `chosen` is called.
[[nodiscard]] std::unique_ptr<Subcommand> add_completion(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_man(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_version(CLI::App& root);

// Looks in a command line that failed to parse for a flag of mosquitto_pub or mosquitto_sub that
// Godwit lacks. Returns a command that explains the flag, if there is one.
[[nodiscard]] std::optional<Command> refuse_mosquitto_flag(std::span<const char* const> words);

}  // namespace godwit::app
