// A Subcommand adds its flags, help and exit codes to the CLI11 tree. After parsing it returns a
// Command: a struct of plain values, with its function `run_command`, which returns the exit code.
//
// Thread: main, before anything else has started.
#pragma once

#include <any>
#include <optional>
#include <string>
#include <utility>

#include "base/os/exit_code.h"
#include "broker/config/load.h"

namespace CLI {  // NOLINT(readability-identifier-naming): its library spells it so.
class App;
class Option;  // NOLINT(bugprone-forward-declaration-namespace): not config::Option.
}  // namespace CLI

namespace godwit::cli {

class Command {
 public:
  template <class Values>
    requires requires(const Values& values) { run_command(values); }
  Command(Values values)  // NOLINT(google-explicit-constructor)
      : values_(std::move(values)),
        run_([](const std::any& any) { return run_command(std::any_cast<const Values&>(any)); }) {
    if constexpr (requires { values.sources; }) {
      sources_ = [](std::any& any) { return &std::any_cast<Values&>(any).sources; };
    }
  }

  [[nodiscard]] int run() const { return run_(values_); }
  // Returns null if the command reads no configuration.
  [[nodiscard]] config::ConfigSources* sources() { return sources_(values_); }
  // Returns null for another command.
  template <class Values>
  [[nodiscard]] const Values* as() const {
    return std::any_cast<Values>(&values_);
  }

 private:
  std::any values_;
  int (*run_)(const std::any&);
  config::ConfigSources* (*sources_)(std::any&) = [](std::any&) -> config::ConfigSources* {
    return nullptr;
  };
};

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

// Prints a text, such as requested help or a usage error, and exits with `exit_code`.
struct PrintCommand {
  std::string text;
  int exit_code = os::kExitOk;
};
[[nodiscard]] int run_command(const PrintCommand& command);
// Writes to standard output, and returns the exit code.
[[nodiscard]] inline int print_text(std::string text) {
  return run_command(PrintCommand{std::move(text)});
}

// A command goes to this node over HTTP, if `address` is not empty.
struct RemoteNode {
  std::string address;
  std::string token_file = {};
  std::string ca_file = {};
};

// Adds the flags that say which node takes a command. Every command that asks a node has them.
void add_node_flags(CLI::App& app, config::ConfigSources& sources, std::string& directory,
                    RemoteNode& remote);

}  // namespace godwit::cli
