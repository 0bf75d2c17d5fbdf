#include "broker/cli/command_line.h"

#include <array>
#include <deque>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/os/exit_code.h"
#include "broker/cli/backup/backup.h"
#include "broker/cli/backup/recover.h"
#include "broker/cli/bench/bench.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/config/config.h"
#include "broker/cli/ctl/cluster_change.h"
#include "broker/cli/ctl/ctl.h"
#include "broker/cli/import/import.h"
#include "broker/cli/manual/manual.h"
#include "broker/cli/pub_sub/properties.h"
#include "broker/cli/pub_sub/pub_sub.h"
#include "broker/cli/serve/serve.h"
#include "broker/cli/users/passwd.h"
#include "broker/cli/users/token.h"

namespace godwit::cli {
namespace {

constexpr const char* kProgramFooter =
    "`godwit COMMAND --help` says more.\n\nExit codes: 0 done, 1 something failed while running, "
    "2 the command line, the configuration or the start is wrong, 3 the disk failed; 4 to 6 "
    "`godwit ctl`; 27 `godwit sub --timeout`.";

// Holds all subcommands and finds the chosen one.
class CommandLine {
 public:
  CommandLine() {
    app_.require_subcommand(1);
    app_.footer(kProgramFooter);
    app_.add_flag("--version", version_flag_, "Print the version");
  }

  Command parse(int argc, const char* const* argv) {
    const std::vector<const char*> words =
        with_default_verb(with_empty_values(with_joined_properties({argv, argv + argc})));
    try {
      app_.parse(static_cast<int>(words.size()), words.data());
    } catch (const CLI::Success& asked) {  // Help.
      return print(asked, os::kExitOk);
    } catch (const CLI::ParseError& error) {
      if (version_flag_) {
        return version_command();
      }
      return refuse_mosquitto_flag(words).value_or(print(error, os::kExitUsage));
    }
    for (const std::unique_ptr<Subcommand>& subcommand : subcommands_) {
      if (std::optional<Command> command = subcommand->chosen()) {
        return std::move(*command);
      }
    }
    CHECK(false);  // CLI11 requires a subcommand, and a parsed subcommand returns a command.
  }

 private:
  // Joins the three or four words that -D takes in Mosquitto's form into one word.
  std::vector<const char*> with_joined_properties(const std::vector<const char*>& given) {
    std::vector<const char*> words;
    for (std::size_t i = 0; i < given.size(); ++i) {
      const std::string_view word = given[i];
      words.push_back(given[i]);
      const std::size_t count = word == "-D" || word == "--property"
                                    ? property_word_count(std::span(given).subspan(i + 1))
                                    : 0;
      if (count == 0) {
        continue;
      }
      std::string& joined = names_.emplace_back(given[++i]);
      for (std::size_t k = 1; k < count; ++k) {
        joined.append(1, kPropertyWordSeparator).append(given[++i]);
      }
      words.push_back(joined.c_str());
    }
    return words;
  }

  // Splits "--name=" into the flag and an empty value. CLI11 would take the next word as the value.
  std::vector<const char*> with_empty_values(const std::vector<const char*>& given) {
    std::vector<const char*> words;
    for (const std::string_view word : given) {
      if (word.starts_with("--") && word.size() > 3 && word.find('=') == word.size() - 1) {
        words.push_back(names_.emplace_back(word.substr(0, word.size() - 1)).c_str());
        words.push_back("");
      } else {
        words.push_back(word.data());
      }
    }
    return words;
  }

  PrintCommand print(const CLI::Error& error, int exit_code) {
    std::ostringstream text;
    static_cast<void>(app_.exit(error, text, text));
    return {text.str(), exit_code};
  }

  CLI::App app_{"Godwit, a clustered MQTT broker", "godwit"};
  bool version_flag_ = false;
  std::deque<std::string> names_;  // Storage for the rewritten words.
  // The help lists the subcommands in this order.
  const std::array<std::unique_ptr<Subcommand>, 16> subcommands_ = {
      add_serve(app_),   add_config(app_),     add_passwd(app_),  add_token(app_),
      add_ctl(app_),     add_backup(app_),     add_restore(app_), add_recover(app_),
      add_cluster(app_), add_import(app_),     add_pub(app_),     add_sub(app_),
      add_bench(app_),   add_completion(app_), add_man(app_),     add_version(app_),
  };
};

}  // namespace

Command parse_command_line(int argc, const char* const* argv,
                           const config::Environment& environment) {
  Command command = CommandLine().parse(argc, argv);
  if (config::ConfigSources* sources = command.sources()) {
    sources->environment = environment;
  }
  return command;
}

}  // namespace godwit::cli
