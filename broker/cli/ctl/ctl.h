// `godwit ctl` sends the request of one route to a node, and prints the answer.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/admin/api/route.h"
#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct CtlCommand {
  config::ConfigSources sources;
  std::string directory;
  RemoteNode remote;
  const admin::Route* route = nullptr;                // It is null for `godwit ctl top`.
  std::map<std::string, std::string> arguments = {};  // A flag that is set has the text "true".
  bool json = false;
  bool from_standard_input = false;       // The password, payload or options come from there.
  std::uint32_t frames = 0;               // `top` ends after so many; 0 means never.
  std::vector<std::string> options = {};  // See connector_options.h.
  std::string options_file = {};
  bool draws_token = false;     // The node draws the password of `users set`.
  std::string users_file = {};  // See user_import.h.
  std::string secrets_file = {};
  std::string hash = {};
  std::uint32_t iterations = 4'096;
};

// Returns the exit code.
[[nodiscard]] int run_command(const CtlCommand& command);

// Makes `godwit ctl queues list` of `godwit ctl queues`, and so for every noun that has a list.
[[nodiscard]] std::vector<const char*> with_default_verb(std::vector<const char*> words);

[[nodiscard]] std::unique_ptr<Subcommand> add_ctl(CLI::App& root);

}  // namespace godwit::cli
