#include "broker/cli/common/subcommand.h"

#include <CLI/App.hpp>
#include <cstdio>

namespace godwit::cli {

int run_command(const PrintCommand& command) {
  std::FILE* to = command.exit_code == os::kExitOk ? stdout : stderr;
  const std::string& text = command.text;
  const bool is_written =
      std::fwrite(text.data(), 1, text.size(), to) == text.size() && std::fflush(to) == 0;
  return is_written || to == stderr ? command.exit_code : os::kExitFailure;
}

void add_node_flags(CLI::App& app, config::ConfigSources& sources, std::string& directory,
                    RemoteNode& remote) {
  app.add_option("-c,--config", sources.file, "The configuration of the node on this machine")
      ->type_name("FILE");
  app.add_option("--directory", directory,
                 "Its storage.directory, if the configuration is not to be read")
      ->type_name("FOLDER");
  CLI::Option* http =
      app.add_option("--http", remote.address,
                     "Ask the node with this http.bind instead; a URL for TLS or a path")
          ->type_name("HOST:PORT")
          ->capture_default_str()
          ->excludes("--directory");
  app.add_option("--ca-file", remote.ca_file, "Trust these CAs instead of the system's")
      ->type_name("FILE")
      ->needs(http)
      ->check(CLI::ExistingFile.description(""));
  app.add_option("--token-file", remote.token_file, "A file with the token for that node")
      ->type_name("FILE")
      ->needs(http);
}

}  // namespace godwit::cli
